"""The site of an instance: its label `site`, or else the variable COORDINATOR_SITE, or else that of the connection file."""

import os
import re
from typing import Dict, List, Mapping, Optional

from ._connection_file import ConnectionFile
from ._endpoints import endpoints

LABEL = "site"
VARIABLE = "COORDINATOR_SITE"


def default_site(connection: Optional[ConnectionFile]) -> Optional[str]:
    source, site = VARIABLE, os.environ.get(VARIABLE, "").strip()
    if not site and connection and connection.site:
        source, site = "the site in the connection file", connection.site
    if site and not re.fullmatch(r"[A-Za-z0-9._-]{1,63}", site):
        shown = repr(site) if len(site) <= 32 else f"{len(site)} characters"  # a longer one may be a token
        raise ValueError(f"{source} must be 1 to 63 of [A-Za-z0-9._-], was {shown}")
    return site or None


def with_site(labels: Optional[Mapping[str, str]], site: Optional[str]) -> Dict[str, str]:
    """Returns the labels with that of the site, unless they name one themselves."""
    return {**({LABEL: site} if site else {}), **(labels or {})}


def nodes_near(labels: Mapping[str, str], connection: Optional[ConnectionFile]) -> List[str]:
    """Returns the URLs that the connection file places in the site of these labels."""
    site = labels.get(LABEL)
    if not site or not connection or not connection.node_sites:
        return []
    return [url for url, its_site in zip(endpoints(connection.urls, "https"), connection.node_sites) if its_site == site]

"""Checks a built site: check_links.py FOLDER

Every link must lead to a file of the site and to an anchor in it. A link may also lead to another host, which isn't
contacted, but no page may load anything from there.
"""

from __future__ import annotations

import re
import sys
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

URL_ATTRIBUTES = {"href", "src", "srcset", "data", "poster"}


class Page(HTMLParser):
    """The anchors of an HTML file, and its URLs with the tags that contain them."""

    def __init__(self, file: Path) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.urls: list[tuple[str, str]] = []
        self.feed(file.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.anchors.update(value for name, value in attrs if value and name == "id")
        self.urls += [(tag, value) for name, value in attrs if value and name in URL_ATTRIBUTES]


def url_problem(site: Path, pages: dict[Path, Page], file: Path, tag: str, url: str) -> str | None:
    parts = urlsplit(url)
    if parts.scheme or parts.netloc:
        return None if tag == "a" or parts.scheme == "data" else "is loaded from outside the site"
    target = (file.parent / unquote(parts.path)).resolve() if parts.path else file
    if site not in target.parents or not target.is_file():
        return "doesn't exist"
    if parts.fragment and (target not in pages or unquote(parts.fragment) not in pages[target].anchors):
        return "has no such anchor"
    return None


def main(folder: str) -> int:
    site = Path(folder).resolve()
    files = sorted(site.rglob("*"))
    pages = {file: Page(file) for file in files if file.suffix == ".html"}
    problems = [] if pages else [f"{site} has no pages"]
    for file in files:
        name = file.relative_to(site)
        if file.is_symlink():
            problems.append(f"{name} is a symbolic link")
        if file.suffix in (".css", ".svg") and re.search(
            r"""@import|(url\(|href=)["']?(\w+:)?//""", file.read_text(encoding="utf-8")
        ):
            problems.append(f"{name} loads a file from outside the site")
        for tag, url in pages[file].urls if file in pages else []:
            problem = url_problem(site, pages, file, tag, url)
            if problem:
                problems.append(f"{name}: {url} {problem}")
    if problems:
        print("\n".join(problems), file=sys.stderr)
        return 1
    print(f"Checked {sum(len(page.urls) for page in pages.values())} links on {len(pages)} pages: {site}/index.html")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)

"""MkDocs hooks that turn the manual, which is written to be read in the repository, into a site.

- Pages are rendered as CommonMark with tables, and get the anchors that they have in the repository.
- The navigation is that of the index, docs/README.md. A page that it doesn't list fails the build.
- A linked file or folder of the source code becomes a page below source/.
"""

from __future__ import annotations

import html
import json
import os
import re
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import quote, unquote, urlsplit

import pygments
from markdown_it import MarkdownIt
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, Files
from mkdocs.structure.toc import get_toc
from pygments.formatters import HtmlFormatter
from pygments.lexers import find_lexer_class_for_filename, get_lexer_by_name
from pygments.util import ClassNotFound

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
INDEX = DOCS / "README.md"
DECISIONS = DOCS / "decisions" / "README.md"

# The placeholder in names of a release's files, such as coordinator_VERSION_all.deb.
FILE_VERSION = re.compile(r"(?:(?<=coordinator[_-])|(?<=coordinator-image-)|(?<=coordinator-manual-))VERSION")

IMAGES = {".png", ".svg"}
BUILD_OUTPUT = {"target", "build", "node_modules", "__pycache__", "dependency-reduced-pom.xml"}
LINK_ATTRIBUTE = re.compile(r'(<(?:a|img|source)\b[^>]*? (?:href|src|srcset)=")([^"]*)"')
LISTED_PAGE = re.compile(r"(?:\||-) \[(.+?)\]\(([^)#]+\.md)\)")


class Rendered(NamedTuple):
    """The HTML of a page, whose links still name files of the repository, and its headings."""

    html: str
    headings: list[dict[str, Any]]


pages: dict[str, tuple[Path, Rendered]] = {}


def on_config(config: Any) -> None:
    config.theme.static_templates.clear()  # The sitemap contains the date, so builds would differ.
    config.nav = navigation()


def on_files(files: Files, config: Any) -> Files:
    """Renders the pages of docs/, and everything that their links lead to."""
    kept = [file for file in files if file.is_documentation_page() or is_asset(Path(file.abs_src_path))]
    pending = sorted(DOCS.rglob("*.md"))
    pages.clear()
    while pending:
        path = pending.pop()
        name = page_name(path)
        if name in pages:
            continue
        rendered = render(path)
        pages[name] = (path, rendered)
        if not is_manual_page(path):
            kept.append(File(name, config.docs_dir, config.site_dir, use_directory_urls=False))
        targets = (link_target(path, link) for _, link in LINK_ATTRIBUTE.findall(rendered.html))
        pending += [target for target in targets if target and target.suffix not in IMAGES]
    return Files(kept)


def on_page_read_source(page: Any, config: Any) -> str:
    return ""  # The Markdown dialect of MkDocs breaks nested lists, so on_page_content replaces its result.


def on_page_content(content: str, page: Any, config: Any, files: Files) -> str:
    path, rendered = pages[page.file.src_uri]
    page.toc = get_toc(rendered.headings)
    if not page.parent:  # The others have their title from the navigation.
        page.title = rendered.headings[0]["name"]

    def site_link(found: re.Match[str]) -> str:
        target = link_target(path, found[2])
        file = target and files.get_file_from_path(page_name(target))
        if not file:
            return found[0]  # check_links.py reports it, unless it leads to another host or to this page.
        fragment = urlsplit(found[2]).fragment
        return f'{found[1]}{file.url_relative_to(page.file)}{"#" + fragment if fragment else ""}"'

    return LINK_ATTRIBUTE.sub(site_link, FILE_VERSION.sub(release_version(), rendered.html))


def release_version() -> str:
    """The version of the project, which is the first one in its pom."""
    return str(re.findall(r"<version>([^<]+)</version>", (ROOT / "pom.xml").read_text(encoding="utf-8"))[0])


def on_post_build(config: Any) -> None:
    """Turns the search index into a script, because a page that was opened as a file may not fetch JSON."""
    index = Path(config.site_dir, "search", "search_index.json")
    entries = json.loads(index.read_text(encoding="utf-8"))["docs"]
    titles: dict[str, str] = {}
    sections = []
    for entry in entries:
        page, _, anchor = entry["location"].partition("#")
        if anchor and not page.startswith("source/"):
            sections.append({**entry, "page": titles.setdefault(page, entry["title"])})
    index.with_name("sections.js").write_text(f"globalThis.manualSections = {json.dumps(sections)};\n", encoding="utf-8")
    index.unlink()


def navigation() -> list[dict[str, Any]]:
    """A section for each heading of the index, with the pages that its table rows begin with."""
    sections: dict[str, list[tuple[str, Path]]] = {}
    for section in INDEX.read_text(encoding="utf-8").split("\n## ")[1:]:
        heading, _, text = section.partition("\n")
        sections[heading] = listed_pages(INDEX, text)
    sections["Decisions"] = listed_pages(DECISIONS, DECISIONS.read_text(encoding="utf-8"))

    listed = {path for entries in sections.values() for _, path in entries} | {INDEX}
    problems = [f"{os.path.relpath(path, ROOT)} is listed, but doesn't exist." for path in listed if not path.is_file()]
    for path in set(DOCS.rglob("*.md")) - listed:
        index = DECISIONS if path.parent == DECISIONS.parent else INDEX
        problems.append(f"{path.relative_to(ROOT)} is missing from the navigation. List it in {index.relative_to(ROOT)}.")
    if problems:
        raise PluginError("\n".join(sorted(problems)))
    return [{"Index": page_name(INDEX)}] + [
        {heading: [{title: page_name(path)} for title, path in entries]} for heading, entries in sections.items() if entries
    ]


def listed_pages(index: Path, text: str) -> list[tuple[str, Path]]:
    rows = (LISTED_PAGE.match(line) for line in text.splitlines())
    return [(row[1].replace("`", ""), (index.parent / row[2]).resolve()) for row in rows if row]


def is_manual_page(path: Path) -> bool:
    return DOCS in path.parents and path.suffix == ".md"


def is_asset(path: Path) -> bool:
    """Whether a file is copied as it is: an image of the manual, or a style or script of the theme."""
    return path.suffix in IMAGES | {".css", ".js"}


def page_name(path: Path) -> str:
    """The name by which MkDocs knows a file or folder of the repository."""
    if is_manual_page(path) or (DOCS in path.parents and path.suffix in IMAGES):
        return path.relative_to(DOCS).as_posix()
    return f"source/{path.relative_to(ROOT).as_posix()}{'' if path.suffix == '.md' else '.md'}"


def link_target(source: Path, link: str) -> Path | None:
    """The file or folder of the repository that a link names, if there is one."""
    url = urlsplit(html.unescape(link))
    if url.scheme or url.netloc or not url.path:
        return None
    target = (source.parent / unquote(url.path)).resolve()
    return target if ROOT in target.parents and target.exists() else None


def render(path: Path) -> Rendered:
    name = path.relative_to(ROOT).as_posix()
    if path.suffix == ".md":
        return render_markdown(name, path.read_text(encoding="utf-8"))
    if path.is_dir():
        body = folder_listing(path)
    else:
        lexer = find_lexer_class_for_filename(path.name)
        code = path.read_text(encoding="utf-8")
        body = f"<pre><code>{highlight(code, lexer.aliases[0] if lexer else 'text', '')}</code></pre>"
    heading = {"level": 1, "id": "top", "name": name, "children": []}
    return Rendered(f'<h1 id="top">{html.escape(name)}</h1>\n{body}', [heading])


def folder_listing(folder: Path) -> str:
    """Links the text files of a folder. Subfolders are only named, or the site would contain all the source code."""
    items = []
    for entry in sorted(folder.iterdir()):
        if entry.name in BUILD_OUTPUT or entry.name.startswith(".") or entry.suffix == ".egg-info":
            continue
        name = html.escape(entry.name)
        if is_text(entry):
            items.append(f'<li><a href="{quote(folder.name)}/{quote(entry.name)}">{name}</a></li>')
        else:
            items.append(f"<li>{name}{'/' if entry.is_dir() else ''}</li>")
    return f"<p>This folder of the source code contains:</p>\n<ul>{''.join(items)}</ul>"


def is_text(path: Path) -> bool:
    try:
        return path.is_file() and path.suffix not in IMAGES and "\0" not in path.read_text(encoding="utf-8")
    except UnicodeDecodeError:
        return False


def render_markdown(name: str, text: str) -> Rendered:
    markdown = MarkdownIt("commonmark", {"highlight": highlight}).enable(["table", "strikethrough"])
    tokens = markdown.parse(text)
    if any(token.type == "fence" and token.info == "mermaid" for token in tokens):
        raise PluginError(f"{name}: the site can't draw Mermaid. Use a text block or an SVG file.")
    headings: list[dict[str, Any]] = []
    anchors: list[str] = []
    for token, content in zip(tokens, tokens[1:]):
        if token.type == "heading_open":
            title = "".join(part.content for part in content.children or [] if part.type in ("text", "code_inline"))
            anchor = re.sub(r"[^\w -]", "", title.lower()).replace(" ", "-")
            repeats = anchors.count(anchor)
            anchors.append(anchor)
            unique = f"{anchor}-{repeats}" if repeats else anchor
            token.attrSet("id", unique)
            headings.append({"level": int(token.tag[1]), "id": unique, "name": title, "children": []})
    if not headings:
        raise PluginError(f"{name} has no heading.")
    return Rendered(markdown.renderer.render(tokens, markdown.options, {}), headings)


def highlight(code: str, language: str, attributes: str) -> str:
    try:
        lexer = get_lexer_by_name(language)
    except ClassNotFound:
        return html.escape(code)
    return str(pygments.highlight(code, lexer, HtmlFormatter(nowrap=True)))

"""Copies the manual into the folder from which Zensical builds the site.

The pages are written for the repository, so they link to files outside docs/, to source code and
to folders. Each such target becomes a page, and the site needs no address of a repository.
docs/README.md gives the navigation, and dev/manual/moved.md the redirects.
"""

import json
import os
import re
import shutil
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
DOCS = ROOT / "docs"
CONTENTS = DOCS / "README.md"
EXTENSIONS = set(ROOT.glob("extensions/*/README.md"))

#: Code is matched first, so that what looks like a link inside it stays as it is.
LINK = re.compile(r"(?s:```.*?```)|`[^`\n]+`|\]\((?!\w+:)(?P<file>[^)#\s]+)")
MOVE = re.compile(r"^\| docs/(\S+) \| \[.+?\]\(\.\./\.\./(.+?)[#)]", re.MULTILINE)
REMOTE_RESOURCE = re.compile(r"""(!\[[^\]]*\]\(|\bsrc=["']?)(https?:)?//""")
COPIED_SUFFIXES = {".csv", ".html", ".json", ".jsonl", ".png", ".safetensors", ".svg"}
BUILD_FOLDERS = {"__pycache__", "target"}
HELP_MARK = "<!-- site: the texts of conf/help.txt -->"
UNSEARCHED = "---\nsearch:\n  exclude: true\n---\n\n"


def read(file: Path) -> str:
    return file.read_text(encoding="utf-8")


def location(source: Path) -> Path:
    """Returns where a file or folder of the repository goes, relative to the site's pages."""
    if source.is_relative_to(DOCS):
        path = source.relative_to(DOCS)
    elif source in EXTENSIONS:
        path = Path("extensions", source.parent.name + ".md")
    else:
        # Sites leave out hidden folders, such as .ci.
        path = Path("repository", *(p.lstrip(".") for p in source.relative_to(ROOT).parts))
    if source.is_dir():
        return path / "folder.md"
    if source.suffix == ".md" or source.suffix in COPIED_SUFFIXES:
        return path
    return path.with_name(path.name + ".md")


def contents() -> dict[str, dict[str, Path]]:
    """Returns the manual's pages by section and title."""
    sections = {}
    for section in read(CONTENTS).split("\n## ")[1:]:
        items = re.findall(r"^- \[(.+?)\]\((.+?)\)", section, re.MULTILINE)
        sections[section.splitlines()[0]] = {t: (DOCS / file).resolve() for t, file in items}
    return sections


def settings() -> str:
    navigation: list[object] = [{"Contents": CONTENTS.name}]
    for section, pages in contents().items():
        navigation.append({section: [{t: location(p).as_posix()} for t, p in pages.items()]})
    moves = {former: location(ROOT / now).as_posix()
             for former, now in MOVE.findall(read(HERE / "moved.md"))}
    plugins = ["search", {"redirects": {"redirect_maps": moves}}]
    return (f"{read(HERE / 'mkdocs.yml')}\n"
            f"nav: {json.dumps(navigation)}\nplugins: {json.dumps(plugins)}\n")


def help_sections() -> str:
    texts = re.split(r"^# ", read(ROOT / "conf/help.txt"), flags=re.MULTILINE)[1:]
    return "\n".join("## {}\n\n```\n{}```\n".format(*text.split("\n", 1)) for text in texts)


class Stage:
    """Writes pages, and all that their links lead to, into a folder."""

    def __init__(self, folder: Path, listed: set[Path]) -> None:
        self.folder = folder
        self.listed = listed
        self.added: set[Path] = set()
        self.errors: list[str] = []

    def add(self, source: Path) -> None:
        if source in self.added:
            return
        self.added.add(source)
        target = self.folder / location(source)
        target.parent.mkdir(parents=True, exist_ok=True)
        if target.suffix == ".md":
            # Source code and raw results would crowd the manual out of the search.
            head = "" if source in self.listed else UNSEARCHED
            target.write_text(head + self.page(source), encoding="utf-8")
        else:
            shutil.copyfile(source, target)

    def page(self, source: Path) -> str:
        name = source.relative_to(ROOT).as_posix()
        if source.is_dir():
            files = sorted(f for f in source.iterdir()
                           if f.name not in BUILD_FOLDERS and not f.name.startswith("."))
            items = "".join(f"- [`{f.name}`]({self.link(source, f)})\n" for f in files)
            return f"# `{source.name}`\n\nThe folder `{name}` holds:\n\n{items}"
        text = read(source)
        if source.suffix != ".md":
            return (f"# `{source.name}`\n\nThis is the file `{name}`.\n\n"
                    f"``````{source.suffix[1:]}\n{text.rstrip()}\n``````\n")
        if REMOTE_RESOURCE.search(text):
            self.errors.append(f"{name} loads a file from another site; put it into docs/images")

        def relink(match: re.Match[str]) -> str:
            file = match["file"]
            return "](" + self.link(source, (source.parent / file).resolve()) if file else match[0]

        return LINK.sub(relink, text).replace(HELP_MARK, help_sections())

    def link(self, source: Path, target: Path) -> str:
        """Adds the target, and returns the link to it from the source's page."""
        if not (target.exists() and target.is_relative_to(ROOT)):
            self.errors.append(f"{source.relative_to(ROOT)} links to "
                               f"{os.path.relpath(target, ROOT)}, which the repository lacks")
            return ""
        self.add(target)
        return Path(os.path.relpath(location(target), location(source).parent)).as_posix()


def main(folder: Path) -> None:
    listed = {page for pages in contents().values() for page in pages.values()}
    stage = Stage(folder / "docs", listed)
    stage.add(CONTENTS)
    pages = {*DOCS.glob("*.md"), *DOCS.glob("guides/*.md"), *DOCS.glob("appendix/*.md")}
    unlisted = (pages | EXTENSIONS) - listed - {CONTENTS}
    errors = stage.errors + [f"{page.relative_to(ROOT)} is in no list of docs/README.md; add it"
                             for page in sorted(unlisted)]
    if errors:
        sys.exit("\n".join(f"dev/site: {error}" for error in errors))
    shutil.copy(HERE / "site.css", stage.folder)
    (folder / "mkdocs.yml").write_text(settings(), encoding="utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]))

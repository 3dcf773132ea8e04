"""Builds the manual as a site in target/docs/site, and fails on a broken link. `make docs` runs it.

The pages link to files all over the repository, so the site keeps the repository's layout: it has every Markdown file,
and whatever these link to. Its navigation is the index of the manual, docs/README.md.
"""

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
WORK = ROOT / "target/docs"
SOURCE = WORK / "source"
INDEX = Path("docs/README.md")
# A relative link, as its target and its anchor.
LINK = re.compile(r"\]\(([^):#\s]+)(#[^)\s]*)?\)")

Section = dict[str, list[dict[str, str]]]


def files(pattern: str) -> list[Path]:
    """The files of the checkout that git does not ignore, relative to the root."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", pattern]
    names = subprocess.check_output(command, cwd=ROOT, text=True).split("\0")
    return [Path(name) for name in names if (ROOT / name).is_file()]


def visible(path: str) -> str:
    """The site leaves out hidden files and folders, so their names lose the dot: .ci becomes ci."""
    return re.sub(r"(^|/)\.(?=\w)", r"\1", path)


def staged(path: Path) -> Path:
    copy = SOURCE / visible(path.as_posix())
    copy.parent.mkdir(parents=True, exist_ok=True)
    return copy


def stage_file(path: Path) -> None:
    if path.suffix != ".md":
        shutil.copyfile(ROOT / path, staged(path))


def stage_folder(folder: Path) -> None:
    """A site cannot show a folder, so one without a README gets a page that lists its files."""
    if (ROOT / folder / "README.md").exists():
        return
    lines = [f"# {folder}", ""]
    for path in files(str(folder)):
        stage_file(path)
        lines.append(f"- [{path.relative_to(folder)}]({visible(path.relative_to(folder).as_posix())})")
    staged(folder / "README.md").write_text("\n".join(lines) + "\n", "utf-8")


def stage_page(page: Path) -> list[str]:
    """Copies a page with what it links to, and returns the links whose target is missing."""
    missing: list[str] = []

    def follow(link: re.Match[str]) -> str:
        target = (ROOT / page.parent / link[1]).resolve()
        if not target.exists() or not target.is_relative_to(ROOT):
            missing.append(f"{page}: {link[1]} does not exist")
        elif target.is_dir():
            stage_folder(target.relative_to(ROOT))
            return f"]({visible(link[1]).rstrip('/')}/README.md)"
        else:
            stage_file(target.relative_to(ROOT))
        return f"]({visible(link[1])}{link[2] or ''})"

    # Every second part is a block of code.
    parts = re.split(r"(?s)(```.*?```)", (ROOT / page).read_text("utf-8"))
    parts[::2] = [LINK.sub(follow, prose) for prose in parts[::2]]
    staged(page).write_text("".join(parts), "utf-8")
    return missing


def sections_of(page: Path) -> dict[str, str]:
    """The text below each heading of the second level."""
    parts = re.split(r"(?m)^## (.*)", (ROOT / page).read_text("utf-8"))
    return dict(zip(parts[1::2], parts[2::2]))


def listed(page: Path, table: str) -> list[dict[str, str]]:
    """The pages in the first column of a table, each followed by those that it lists under "Further pages"."""
    pages = []
    for cell in re.findall(r"(?m)^\| (.*?) \|", table):
        for title, link in re.findall(r"\[(.*?)\]\((.*?)\)", cell):
            path = page.parent / link
            pages += [{title: path.as_posix()}, *listed(path, sections_of(path).get("Further pages", ""))]
    return pages


def navigation() -> list[Section]:
    home = {"DotKV": "README.md", "Contents": INDEX.as_posix(), "Changelog": "CHANGELOG.md",
            "Contributing": "CONTRIBUTING.md"}
    groups = [{title: listed(INDEX, table)} for title, table in sections_of(INDEX).items()]
    return [{"Home": [{title: path} for title, path in home.items()]}, *groups]


def main() -> int:
    for folder in (SOURCE, WORK / "site", WORK / ".cache"):
        shutil.rmtree(folder, ignore_errors=True)
    missing = [link for page in files("*.md") for link in stage_page(page)]
    if missing:
        print(*missing, sep="\n", file=sys.stderr)
        return 1
    settings = {
        "site_name": "DotKV",
        "docs_dir": SOURCE.name,
        "site_dir": "site",
        "use_directory_urls": False,
        "nav": navigation(),
        "theme": {"font": False, "features": ["navigation.sections", "navigation.footer", "content.code.copy"]},
    }
    # JSON is YAML.
    (WORK / "mkdocs.yml").write_text(json.dumps(settings, indent=2), "utf-8")
    return subprocess.call([sys.executable, "-m", "zensical", "build", "--strict"], cwd=WORK)


if __name__ == "__main__":
    sys.exit(main())

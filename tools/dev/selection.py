"""Limits a test of Meson to the cases of a tier, or to those that match the text of `--filter`.

A test is an entry of `meson introspect --tests`, with the set `suites`. The functions change its command.
"""

from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from case_names import Case, c_cases, google_cases, python_cases, with_included

Entry = dict[str, Any]  # a test or a target of Meson

ROOT = Path(__file__).resolve().parents[2]
EXTRA_SUITE = "extra"
GOOGLE_FILTER = "--gtest_filter="


def uses_pytest(test: Entry) -> bool:
    return "pytest" in test["cmd"]


def needs_packages(test: Entry) -> bool:
    """Whether `env` starts pytest or Python, which then come from the virtual environment in PATH."""
    return Path(test["cmd"][0]).name == "env" and test["cmd"][1] in ("pytest", "python3")


def script_of(test: Entry, build: Path) -> Path | None:
    return next(((build / word).resolve() for word in test["cmd"] if word.endswith((".py", ".sh"))), None)


def sources_of(test: Entry, targets: list[Entry], build: Path) -> list[Path]:
    """Returns the C and C++ sources of the program that the test starts."""
    program = (build / test["cmd"][0]).resolve()
    listed = [build / path for target in targets
              if target["id"] in test["depends"] and Path(target["filename"][0]).resolve() == program
              for group in target["target_sources"]
              for kind in ("sources", "generated_sources") for path in group.get(kind, [])]
    return sorted(each for each in set(with_included(listed, [build, ROOT])) if build not in each.parents)


def path_matches(source: Path, text: str) -> bool:
    return text in str(source).removeprefix(f"{ROOT}/")


def matching(cases: list[Case], text: str) -> list[Case]:
    """The names of parameters are not known before a program is built, so `A.b/disk` matches `A.b/*`."""
    whole_case = text.rpartition("/")[0] + "/*" if "." in text.rpartition("/")[0] else text
    return [each for each in cases if fnmatchcase(each.name, f"*{text}*") or each.name.endswith(whole_case)
            or path_matches(each.source, text)]


def google_filter(test: Entry) -> tuple[list[str], list[str]]:
    """Returns the positive and the negative patterns that the test passes to GoogleTest."""
    own = [word.removeprefix(GOOGLE_FILTER) for word in test["cmd"] if word.startswith(GOOGLE_FILTER)]
    positive, _, negative = (own or [""])[-1].partition("-")
    return (positive or "*").split(":"), negative.split(":") if negative else []


def set_google_filter(test: Entry, positive: list[str], negative: list[str]) -> None:
    """Uses the environment, which programs without GoogleTest ignore. An argument would override it."""
    test["cmd"] = [word for word in test["cmd"] if not word.startswith(GOOGLE_FILTER)]
    test["env"]["GTEST_FILTER"] = ":".join(positive) + "-" + ":".join(negative)


def choose_google_cases(test: Entry, cases: list[Case]) -> bool:
    positive, negative = google_filter(test)
    names = [each.name for each in cases if any(fnmatchcase(each.name, pattern) for pattern in positive)
             and not any(fnmatchcase(each.name, pattern) for pattern in negative)]
    test["cmd"].append(GOOGLE_FILTER + ":".join(names) + "-" + ":".join(negative))  # the last filter counts
    return bool(names)


def choose_pytest_cases(test: Entry, script: Path, tiers: set[int], text: str) -> bool:
    is_extra = EXTRA_SUITE in test["suites"]
    cases = python_cases(script)
    chosen = [each for each in matching(cases, text) if (2 if is_extra or each.is_extra else 1) in tiers]
    if any(each.is_extra for each in chosen):
        test["suites"].add(EXTRA_SUITE)
    if len(chosen) < len(cases):
        test["cmd"] = [word for word in test["cmd"] if not word.endswith(".py")]
        test["cmd"] += [f"{script}::{each.name}" for each in chosen]
        test["part"] = " (extra)" if EXTRA_SUITE in test["suites"] else " (first tier)"
    # A file without cases must run, so that it fails.
    return bool(chosen) or not (cases or text)


def choose(test: Entry, tiers: set[int], text: str, targets: list[Entry], build: Path) -> bool:
    """Limits the test to its cases in `tiers` that match `text`. Returns False if there is none.

    A program without GoogleTest or pytest runs all of its cases if one of them matches."""
    text = "" if text in test["name"] else text
    script = script_of(test, build)
    if script and uses_pytest(test):
        return choose_pytest_cases(test, script, tiers, text)
    if (2 if EXTRA_SUITE in test["suites"] else 1) not in tiers:
        return False
    if not text:
        return True
    if script:
        return path_matches(script, text) or (script.suffix == ".py" and bool(matching(python_cases(script), text)))
    sources = sources_of(test, targets, build)
    if cases := list(google_cases(sources)):
        return choose_google_cases(test, matching(cases, text))
    return any(path_matches(each, text) or matching(c_cases(each), text) for each in sources)

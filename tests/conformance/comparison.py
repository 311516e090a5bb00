"""Compares results with the expected ones, by the rules in README.md."""

TOLERANCE = 1e-5


class Comparison:
    """Compares the results of one case. `variables` contains the values of names such as "$version"."""

    def __init__(self):
        self.variables = {}

    def replace(self, value):
        """Replaces the names of variables that have a value."""
        if isinstance(value, dict):
            return {name: self.replace(each) for name, each in value.items()}
        if isinstance(value, list):
            return [self.replace(each) for each in value]
        return self.variables.get(value, value) if isinstance(value, str) else value

    def matches(self, want, got, exact=False):
        """With `exact`, objects must not have other members than the expected ones."""
        if isinstance(want, dict) and "unordered" in want:
            return len(want["unordered"]) == len(got) and all(
                any(self.matches(each, other, exact) for other in got) for each in want["unordered"])
        if isinstance(want, dict):
            got = {} if got is None else got
            return (isinstance(got, dict) and not (exact and want.keys() != got.keys())
                    and all(self.matches(value, got.get(name), exact or name in ("payload", "vector"))
                            for name, value in want.items()))
        if isinstance(want, list):
            return (isinstance(got, list) and len(want) == len(got)
                    and all(self.matches(*each, exact) for each in zip(want, got)))
        if isinstance(want, str) and want.startswith("$"):
            self.variables[want] = got
            return got is not None
        if isinstance(want, float) or isinstance(got, float):
            return (type(got) in (int, float) and type(want) in (int, float)
                    and abs(want - got) <= TOLERANCE * max(1, abs(want)))
        return type(want) is type(got) and want == got

"""Win rates, confidence intervals, position bias and agreement."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cache
from math import cos, pi, sin, sqrt, tan
from statistics import NormalDist, fmean, stdev

from .records import Choice, Outcome
from .results import POINTS, Result

ALPHA = 0.05
Z = NormalDist().inv_cdf(1 - ALPHA / 2)


@dataclass(frozen=True)
class Estimate:
    value: float
    low: float
    high: float
    tasks: int
    ungraded: int = 0
    """Attempts that `value` counts as 0, and `highest` as 1. The interval covers both."""
    highest: float | None = None

    @property
    def upper(self) -> float:
        return self.value if self.highest is None else self.highest

    @property
    def range(self) -> str:
        return f"{self.value:.1%} to {self.upper:.1%}" if self.ungraded else f"{self.value:.1%}"

    def __str__(self) -> str:
        ungraded = f"{self.ungraded} ungraded, " if self.ungraded else ""
        return f"{self.range} ({ungraded}95% CI {self.low:.1%} to {self.high:.1%}, n = {self.tasks})"


def estimate(scores: Iterable[tuple[str, float | None]]) -> Estimate | None:
    """Mean over tasks with its Wilson interval. Repeated scores of a task are averaged, and count once.

    No score in [0, 1] has more variance than a binary one with the same mean, so ties make the interval conservative.
    """
    by_task = defaultdict(list)
    for task, score in scores:
        if score is not None:
            by_task[task].append(score)
    if not by_task:
        return None
    n, mean = len(by_task), fmean(map(fmean, by_task.values()))
    center = (n * mean + Z**2 / 2) / (n + Z**2)
    radius = Z * sqrt(n * mean * (1 - mean) + Z**2 / 4) / (n + Z**2)
    return Estimate(mean, max(0.0, center - radius), min(1.0, center + radius), n)


def bounded(scores: Iterable[tuple[str, float | None]]) -> Estimate | None:
    """As `estimate`, but a missing score could be anything. Leaving it out would let a failure raise the mean."""
    listed = list(scores)
    lowest, highest = (estimate((task, fill if it is None else it) for task, it in listed) for fill in (0.0, 1.0))
    ungraded = sum(score is None for _, score in listed)
    if not (lowest and highest and ungraded):
        return lowest
    return Estimate(lowest.value, lowest.low, highest.high, lowest.tasks, ungraded, highest.value)


def points(row: Result, tie: float = POINTS["tie"]) -> float | None:
    return None if row.outcome is None else tie if row.outcome == "tie" else POINTS[row.outcome]


def win_rate(rows: Iterable[Result], tie: float = POINTS["tie"]) -> Estimate | None:
    return bounded((row.task_id, points(row, tie)) for row in rows)


@cache
def _critical_t(freedom: int) -> float:
    """Student's two-sided critical value, by bisection on the finite series for whole degrees of freedom."""
    low, high = 0.0, pi / 2
    for _ in range(60):
        angle = (low + high) / 2
        term, total = cos(angle) if freedom % 2 else 1.0, 0.0
        for power in range(freedom % 2, freedom - 1, 2):
            total += term
            term *= cos(angle) ** 2 * (power + 1) / (power + 2)
        covered = (angle + sin(angle) * total) * 2 / pi if freedom % 2 else sin(angle) * total
        low, high = (angle, high) if covered < 1 - ALPHA else (low, angle)
    return sqrt(freedom) * tan(low)


def paired_interval(differences: Sequence[float]) -> tuple[float, float]:
    """The 95% t interval of a mean difference between scores in [0, 1]."""
    n, mean = len(differences), fmean(differences)
    if len(set(differences)) == 1:
        # The t interval would have no width. This share of other tasks could have been missed by chance.
        missed = 1 - (ALPHA / 2) ** (1 / n)
        return mean - missed * (1 + mean), mean + missed * (1 - mean)
    radius = _critical_t(n - 1) * stdev(differences) / sqrt(n)
    return max(-1.0, mean - radius), min(1.0, mean + radius)


def sign_test(first: int, second: int) -> float:
    """Exact two-sided p-value."""
    n, term, tail = first + second, 1, 0
    for k in range(min(first, second) + 1):
        tail += term
        term = term * (n - k) // (k + 1)
    return min(1.0, 2 * tail / (1 << n))


@dataclass(frozen=True)
class PositionBias:
    """Pairs by the position that the judge favored over both orders."""

    first: int
    neither: int
    second: int
    p_value: float
    flagged: bool


def position_bias(pairs: Sequence[tuple[Choice, Choice]]) -> PositionBias:
    first = sum(pair.count("A") > pair.count("B") for pair in pairs)
    second = sum(pair.count("B") > pair.count("A") for pair in pairs)
    p_value = sign_test(first, second)
    # Fewer than six pairs can never be significant.
    flagged = p_value < ALPHA or abs(first - second) > len(pairs) / 2
    return PositionBias(first, len(pairs) - first - second, second, p_value, flagged)


@dataclass(frozen=True)
class Agreement:
    verdicts: int
    exact: float
    kappa: float | None
    """Cohen's kappa; undefined if all verdicts are the same."""

    def __str__(self) -> str:
        kappa = "undefined" if self.kappa is None else f"{self.kappa:.2f}"
        return f"{self.exact:.1%} (Cohen's kappa {kappa}, n = {self.verdicts})"


def agreement(pairs: Sequence[tuple[Outcome, Outcome]]) -> Agreement | None:
    if not pairs:
        return None
    left, right = Counter(a for a, _ in pairs), Counter(b for _, b in pairs)
    exact = fmean(a == b for a, b in pairs)
    chance = sum(left[outcome] * right[outcome] for outcome in left) / len(pairs) ** 2
    return Agreement(len(pairs), exact, (exact - chance) / (1 - chance) if chance < 1 else None)

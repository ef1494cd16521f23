"""Win rates, confidence intervals, position bias and agreement."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from math import sqrt
from statistics import NormalDist, fmean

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

    def __str__(self) -> str:
        return f"{self.value:.1%} (95% CI {self.low:.1%} to {self.high:.1%}, n = {self.tasks})"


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


def win_rate(rows: Iterable[Result], tie: float = POINTS["tie"]) -> Estimate | None:
    return estimate((row.task_id, tie if row.outcome == "tie" else POINTS[row.outcome]) for row in rows if row.outcome)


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

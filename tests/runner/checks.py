"""The steps of the default run, of `--quick` and of `--update`."""

import re
from collections.abc import Mapping, Sequence
from functools import partial

from . import lints, packages, tools
from .build import Build
from .libtest import list_tests, run_tests
from .paths import ROOT, VENV
from .steps import Context, Failure, Step, command

# The parts of `tests/suite.rs` that run side by side, longest first. A further step runs whatever they leave.
SUITE_PARTS = {
    "browser tests": "cli::web::",
    "command-line tests": "cli::",
    "API tests": "api::",
}
# The main journeys and the model's fixed histories, which run again on PostgreSQL. `--deep postgres` runs the rest.
ON_POSTGRES = [
    "api::model::",
    "--skip=api::model::random_histories_",
    "--skip=api::model::a_history_at_",
    # A replica exists only on SQLite, so these tests would run exactly as they already have.
    "--skip=api::model::replica::",
    "api::setup::",
    "api::attestations::",
    "api::certificates::",
    "api::withdrawals::",
    "api::releases::recalls::",
    "api::takedown::holds::",
    "api::takedown::counter::",
    "api::takedown::content::",
    "api::takedown::packs::",
    "api::takedown::sets::",
    "api::duplicates::edited_",
]
# One random history runs there too. This seed includes a restore.
ONE_HISTORY_ON_POSTGRES = {"TEST_ENGINE": "postgres", "MODEL_SEEDS": "103..104"}
# What differs on one node of several: shared sign-ins and leases.
ON_A_NODE = ["api::sessions::a_nonce", "api::takedown::holds::", "api::oidc::leavers::", "api::takedown::sets::a_hold_"]

# The journey of each role in `--quick`.
JOURNEYS = {
    "contractor": "cli::web::task::a_task_is_shown_corrected_and_reviewed",
    "reviewer": "cli::web::review::a_reviewer_reads_both_sides_sends_back_and_then_accepts",
    "legal officer": "cli::web::matter::a_notice_leads_to_a_verified_certificate_in_three_confirmations",
    "rights holder": "cli::web::notice::an_officer_asks_and_is_answered_on_the_page",
    "dataset consumer": "cli::releases::a_release_is_made_taken_along_and_verified_offline",
    "administrator": "cli::web::onboarding::a_spreadsheet_is_previewed_invited_and_searched",
    "auditor": "cli::replay::every_decision_agrees_for_the_owner_and_for_an_auditor_who_leaves_a_trace",
    "operator": "cli::restore::a_restore_revives_no_access_and_no_answer_that_was_taken_back",
}
# The tests that check a generated file, and rewrite it in an update, by test binary.
GENERATORS = {
    "proof unit": ["payload::schema::the_published_schema_is_that_of_the_types"],
    "policy": ["access::the_table_of_allowed_acts_is_the_reviewed_one"],
    "states": ["the_manual_has_the_table_of_instructions"],
    "suite": [
        "api::routes::what_every_route_answers_is_the_reviewed_table",
        "cli::page::the_published_digest_is_that_of_the_page",
    ],
}
UPDATING = {"UPDATE_GENERATED": "1"}


class Checks:
    """Holds the steps that all others depend on, so that each runs once."""

    def __init__(self) -> None:
        self.build = Build()
        self.compiler = tools.install("C compiler", [tools.COMPILER])
        self.programs = tools.install("system packages", tools.BASIC, [self.compiler])
        self.python = Step("Python packages", tools.python_packages, [self.programs], slots=0, is_required=True)
        self.npm = Step("npm packages", tools.npm_packages, [self.programs], slots=0, is_required=True)
        # Cargo keeps the cores busy by itself, and the lints fill its gaps.
        self.compiled = Step("build", self.build.compile, [self.compiler], is_required=True)
        self.setup = [self.compiler, self.programs, self.python, self.npm, self.compiled]

    def tests(
        self,
        name: str,
        binary: str,
        arguments: Sequence[str] = (),
        env: Mapping[str, str] | None = None,
        after: Sequence[Step] = (),
    ) -> Step:
        def action(context: Context) -> None:
            run_tests(context, self.build.named(binary), arguments, env=env)

        return Step(name, action, [*self.setup, *after])

    def named_tests(self, name: str, tests: Mapping[str, Sequence[str]], env: Mapping[str, str] | None = None) -> Step:
        """Runs exactly these tests of each binary, and fails if one no longer exists."""

        def action(context: Context) -> None:
            for binary, names in tests.items():
                arguments = ["--exact", *names]
                if gone := set(names) - set(list_tests(context, self.build.named(binary), arguments)):
                    raise Failure(f"tests/runner/checks.py names tests that do not exist: {', '.join(sorted(gone))}")
                run_tests(context, self.build.named(binary), arguments, env=env)

        return Step(name, action, self.setup)

    def crate_tests(
        self, name: str, *, is_unit: bool, arguments: Sequence[str] = (), env: Mapping[str, str] | None = None
    ) -> Step:
        """Runs the unit tests, or every other test binary except the suite and the house rules."""

        def action(context: Context) -> None:
            failures = []
            for binary in self.build.binaries:
                if binary.is_unit == is_unit and binary.name not in ("suite", "tidy"):
                    try:
                        run_tests(context, binary, arguments, env=env, may_be_empty=True)
                    except Failure as error:
                        failures.append(f"{binary.name}: {error}")
            if failures or not context.tests:
                raise Failure("\n".join(failures) or "No test ran.")

        return Step(name, action, self.setup)

    def _static(self) -> list[Step]:
        scripts = [self.python, self.npm]
        return [
            Step("format", lints.rust_format),
            Step("shell syntax", lints.shell_syntax),
            Step("dependency rules", lints.dependency_rules),
            *(command(tool, "tests/lint/check", tool, after=scripts) for tool in ("eslint", "ruff", "tsc", "mypy")),
            Step("types of the Python package", packages.python_types, [self.python]),
            Step("test vectors", _check_vectors, [self.python]),
            Step("lints of the name model and the bindings generator", lints.other_workspaces, [self.compiler]),
            Step("lints", self.build.require_no_warnings, [self.compiled], slots=0),
            Step("one build for the demo and the tests", self.build.require_shared, [self.compiled], slots=0),
            self.tests("house rules", "tidy"),
        ]

    def quick(self) -> list[Step]:
        return [
            *self.setup,
            *self._static(),
            self.named_tests("generated files", GENERATORS),
            self.named_tests("a journey for each role", {"suite": list(JOURNEYS.values())}),
            self.crate_tests("unit tests", is_unit=True),
        ]

    def default(self) -> list[Step]:
        parts = {}
        for name, prefix in SUITE_PARTS.items():
            parts[prefix] = self.tests(name, "suite", [prefix, *skipping(list(parts))])
        released = [
            Step(f"released version {it.name}", partial(packages.released_version, release=it), self.setup)
            for it in packages.releases()
        ]
        return [
            *self.setup,
            *self._static(),
            *parts.values(),
            self.tests("fault, store and process tests", "suite", skipping(list(parts))),
            Step("Python package", _test_python, [*self.setup, parts["cli::"]]),
            self.crate_tests("tests of the crates", is_unit=False),
            self.tests("API tests on PostgreSQL", "suite", ON_POSTGRES, {"TEST_ENGINE": "postgres"}),
            self.tests("a history on PostgreSQL", "suite", ["--ignored", "api::model::many_"], ONE_HISTORY_ON_POSTGRES),
            *released,
            self.crate_tests("unit tests", is_unit=True),
            self.tests("API tests on a node", "suite", ON_A_NODE, {"TEST_ENGINE": "node"}),
            Step("documentation tests", self.build.run_doctests, self.setup),
            command(
                "tests of the runner", VENV / "pytest", "-q", "-p", "no:cacheprovider", "tests/runner", after=self.setup
            ),
        ]

    def update(self, kinds: Sequence[str]) -> list[Step]:
        steps = {
            "text": [
                command("test vectors", VENV / "python", "tests/vectors/generate.py", after=[self.python]),
                self.named_tests("schemas, tables and digests", GENERATORS, UPDATING),
            ],
            "pictures": [self.tests("pictures", "suite", ["--include-ignored", *_pictured_modules()], UPDATING)],
        }
        return [*self.setup, *(step for kind in kinds or steps for step in steps[kind])]


def skipping(prefixes: Sequence[str]) -> list[str]:
    return [f"--skip={prefix}" for prefix in prefixes]


def _check_vectors(context: Context) -> None:
    context.run(VENV / "python", "tests/vectors/generate.py", "--check")
    context.run(VENV / "python", "tests/vectors/crosscheck.py")


def _test_python(context: Context) -> None:
    packages.install_python_files(context)
    packages.python_tests(context, "not deep")


def _pictured_modules() -> list[str]:
    """The modules of browser tests that name a page whose picture a guide shows, and that of the README's picture."""
    guides = "".join(guide.read_text() for guide in (ROOT / "docs/guides").glob("*.md"))
    pages = set(re.findall(r"\]\(pictures/([a-z-]+)\.png\)", guides))
    modules = [module for module in (ROOT / "tests/cli/web").glob("*.rs") if module.stem != "pictures"]
    # A journey passes the name to `is_sound`, or has it in a table of pages that begin with their paths.
    named = r'(?:sound\(|\("/[^"]*", )"([a-z-]+)"'
    pictured = [it.stem for it in modules if pages & set(re.findall(named, it.read_text()))]
    return [f"cli::web::{name}::" for name in (*pictured, "readme")]

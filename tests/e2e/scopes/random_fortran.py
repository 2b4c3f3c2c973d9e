"""Random Fortran: modules with ONLY, renames and PRIVATE, contained procedures, BLOCK, COMMON, arrays and OpenMP."""
from dataclasses import dataclass, replace

from random_program import NAMES, ROUNDS, SITES, RandomProgram, Undescribed


@dataclass(eq=False)
class Kind:
    """The texts take the name and a number."""
    declaration: str
    element: str = "{0}"
    setup: str = "{0} = {1} + turn"
    reduction: str = ""
    described: bool = True  # even if it is unused


KINDS = [Kind("integer :: {0}"), Kind("integer(8) :: {0}"), Kind("real(8) :: {0}"), Kind("real {0}"),
         Kind("integer, save :: {0}"), Kind("integer :: {0} = {1}", setup=" ", described=False),
         Kind("integer, parameter :: {0} = {1}", setup=""),
         Kind("integer {0}, pad{1}; common /c{1}/ pad{1}, {0}"),
         Kind("integer :: {0}(0:3)", "{0}(2)", "{0} = [4, 1, 2, 3] + {1} + turn", "sum({0}(1:3))"),
         Kind("real(8), allocatable :: {0}(:,:)", "{0}(0,2)",
              "if (.not. allocated({0})) allocate({0}(-1:2,2)); {0} = {1}; {0}(0,2) = {1} + turn", "maxval(abs({0}))"),
         Kind("integer, pointer :: {0}(:)", "{0}(2)",
              "allocate({0}(5)); {0} = [9, 1, 8, 2, 7] + {1} + turn; {0} => {0}(1:5:2)", "minval({0})"),
         Kind("type(cell) :: {0}", "{0}%n", "{0} = cell(1, {1} + turn)"),
         Kind("class(cell), allocatable :: {0}", "{0}%n",
              "if (.not. allocated({0})) allocate({0}); {0}%n = {1} + turn")]
SUPPORT = """module support
integer, volatile :: turn
integer :: failure, world
real(8) :: outcome
type cell
integer :: dt, n
end type
contains
subroutine note(site, number, value)
integer, value :: site, number
real(8), value :: value
@Lprint *, site, number, turn, value
end subroutine
end module""".splitlines()


class RandomFortran(RandomProgram):
    """A scope maps each name to a set of variables, which are pairs of a number and a Kind."""
    COMPILERS = "gfortran", "mpifort"
    ASSIGN = "{} = {}"
    BARRIER = "call MPI_Barrier(world, failure)"
    NOTE = "call note({}, {}, dble({}))"
    AND, OR = ".and.", ".or."

    def __init__(self, seed):
        super().__init__(seed)
        self.exports = {}
        self.commons = {}  # the modules that declare them, by the numbers of their variables
        self.files["support.f90"] = SUPPORT
        lines, modules = [], range(SITES + 1)
        for number in modules:
            if number == 0 or self.chance(0.5):
                lines = self.files[f"part{number}.f90"] = []
            lines += self.module(number)
        lines += ["program main", "use support", *(f"use m{one}, only: set{one}" for one in modules),
                  *(f"use m{one}, only: work{one}" for one in modules[1:]), "@Minclude 'mpif.h'",
                  "@Mcall MPI_Init(failure); world = MPI_COMM_WORLD"]
        for number in modules[1:]:
            lines += [f"do k = 1, {ROUNDS}", "turn = k", *(f"call set{one}()" for one in modules),
                      f"call work{number}([1, 2, 3] * {self.number()} + turn)", "end do"]
        lines += ["@Mcall MPI_Finalize(failure)", "end program"]

    def uses(self, unit):
        lines, scope = [], {}
        for module in self.some(self.exports, self.random.choice([1, 2])):
            exported = self.exports[module]
            listed = self.some([name for name in exported if len(exported[name]) == 1], 2)
            has_only = self.chance(0.5)
            free = [name for name in NAMES if name not in exported]
            local = {self.random.choice(free) if free and self.chance(0.5) else name: name for name in listed}
            local = {new: old for new, old in local.items() if has_only or new != old}
            # gfortran can crash at a listed name of a common block that the module only passes on.
            if any(self.commons.get(number, module) != module
                   for old in local.values() for number, _ in exported[old]):
                return self.uses(unit)
            items = [new if new == old else f"{new} => {old}" for new, old in local.items()]
            lines.append(f"use {module}, only: {', '.join(items)}" if has_only
                         else ", ".join([f"use {module}", *items]))
            local |= {name: name for name in exported if not has_only and name not in local.values()}
            for new, old in local.items():
                scope[new] = scope.get(new, set()) | exported[old]
        # gfortran mishandles some names for two variables, and some variables with two names.
        is_plain = all(len(found) == 1 for found in scope.values()) and len(set().union(*scope.values())) == len(scope)
        # It cannot link a BLOCK that uses a module's common block.
        links = unit != "block" or all("common" not in kind.declaration
                                       for found in scope.values() for _, kind in found)
        return (lines, scope) if is_plain and links else self.uses(unit)

    def scope(self, most, unit):
        """The specification, the statements that set the variables, and the names."""
        lines, scope = self.uses(unit)
        setups = []
        for name in self.some(set(NAMES) - set(scope), most):
            kind = self.random.choice([one for one in KINDS
                                       if unit != "block" or "common" not in one.declaration])
            if (unit == "module" and "common" in kind.declaration) or (unit == "block" and not kind.setup):
                kind = replace(kind, described=False)
            number = self.number()
            scope[name] = {(number, kind)}
            if "common" in kind.declaration:
                self.commons[number] = f"m{len(self.exports)}"
            lines.append(kind.declaration.format(name, number))
            setups += kind.setup.format(name, number).split("; ")
        return lines, setups, scope

    def module(self, number):
        lines, setups, scope = self.scope(4, "module")
        hidden = self.some(scope, 3)
        public = [name for name in scope if name not in hidden]
        if self.chance(0.5):
            lines += ["private", "public :: " + ", ".join([*public, f"set{number}", *[f"work{number}"][:number]])]
        else:
            lines += [f"private {name}" for name in hidden]
        work = self.procedure(number, scope) if number else []
        self.exports[f"m{number}"] = {name: scope[name] for name in public}
        return [f"module m{number}", "use support", *lines, "contains",
                f"subroutine set{number}()", *setups, "end subroutine", *work, "end module"]

    def procedure(self, number, host):
        lines, setups, own = self.scope(2, "procedure")
        dummy = self.random.choice([name for name in NAMES if name not in own] or ["given"])
        lines.append(f"integer :: {dummy}({self.random.choice([':', '0:', '3', '*'])})")
        scope = host | own | {dummy: {(0, Kind("", "{0}(2)", ""))}}
        form = self.random.choice(["plain", "contained", "block", "parallel"])
        if form in ("contained", "block"):
            more, later, inner = self.scope(2, form)
            body = [*more, *later, *self.site_in(scope | inner)]
            body = (["block", *body, "end block"] if form == "block"
                    else ["call inner()", "contains", "subroutine inner()", *body, "end subroutine"])
        else:
            body = self.site_in(scope)
        if form == "parallel":
            body = ["!$omp parallel num_threads(2)", "!$omp master", *body, "!$omp end master", "!$omp end parallel"]
        return [f"subroutine work{number}({dummy})", *lines, *setups, *body, "end subroutine"]

    def site_in(self, scope):
        kinds = [(name, kind) for name, ((_, kind),) in scope.items()]
        return self.site([(str if kind.described else Undescribed)(kind.element.format(name)) for name, kind in kinds],
                         [kind.element.format(name) for name, kind in kinds if kind.setup],
                         [kind.reduction.format(name) for name, kind in kinds if kind.reduction])

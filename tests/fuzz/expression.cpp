#include "replay/seeker/mechanisms/expression/argument_filter.h"
#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/constructs.h"
#include "replay/seeker/mechanisms/expression/function_body.h"
#include "replay/seeker/mechanisms/expression/reductions.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/expression/syntax.h"
#include "replay/seeker/mechanisms/names/block_extent.h"
#include "replay/seeker/mechanisms/names/scoping_units.h"

#include <cstdlib>

namespace {

void readAsSource(const std::string& text, bool fortran) {
    using namespace stopline;
    const source::SourceFile file(text, fortran ? source::Form::FreeFortran : source::Form::C);
    for (const source::Statement& statement : file.statements()) {
        if (expression::associatedBy(statement).size() > statement.tokens.size() ||
            expression::assignedBy(statement).size() > statement.tokens.size() ||
            expression::designatorsIn(statement).size() > statement.tokens.size()) {
            std::abort();
        }
    }
    for (const expression::Construct& one : expression::constructsAround(file.statements(), 2)) {
        if (one.firstLine > 2 || one.lastLine < 2) {
            std::abort();
        }
    }
    for (const names::ScopingUnit& unit : names::readScopingUnits({text, fortran}, 1, "")) {
        if (unit.lastLine != 0 && unit.lastLine < unit.firstLine) {
            std::abort();
        }
    }
    const std::vector<source::Token> tokens = source::scanC(text);
    if ((names::declaresStaticAt(tokens, 1, "a") || names::hasStaticMember(tokens, 1, "a")) &&
        tokens.size() < 3) {
        std::abort();
    }
    if (names::lastLineOfScope(tokens, 1, "a").value_or(1) < 1) {
        std::abort();
    }
}

/// The text is the body of an accessor.
void readAsBody(const std::string& text) try {
    using namespace stopline::expression;
    std::vector<std::string> words;
    for (const stopline::source::Token& token : stopline::source::scanC(text)) {
        words.push_back(token.text);
    }
    const Syntax returned = returnedExpression(words);
    if (returned.kind == Syntax::Kind::Omitted ||
        (returned.kind == Syntax::Kind::Conditional && returned.operands.size() != 3)) {
        std::abort();
    }
} catch (const stopline::expression::Unsupported&) {
    return;
}

/// `a` is the array 0, 1, 2. Each part of a reduction over the ranks stands for its result too.
void compute(const std::string& text, stopline::expression::Dialect dialect) {
    using namespace stopline::expression;
    Scope scope{{.fortran = dialect == Dialect::Fortran},
                {},
                {{"a", {Term::leaf(Term::Kind::Position, 0), {Term::word(3)}}}}};
    scope.python = dialect == Dialect::Python;
    const RankFormula split = splitAtRanks(parse(text, dialect), {});
    for (std::size_t i = 0; i < split.operands.size(); ++i) {
        scope.given[RankFormula::nameOf(i)] = {Term::constant(compile(split.operands[i].syntax, scope)({}))};
    }
    if (const Number result = compile(split.formula, scope)({}); result.type.bytes > sizeof result.integer) {
        std::abort();
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace stopline::expression;
    readAsBody({data, data + size});
    for (const Dialect dialect : {Dialect::C, Dialect::Fortran, Dialect::Python}) {
        readAsSource({data, data + size}, dialect == Dialect::Fortran);
        try {
            if (const std::string text(data, data + size); isArgumentFilter(text)) {
                const ThreadView thread{std::vector<std::uint64_t>(17), {}, [](auto, auto bytes) {
                                            return std::string(bytes, 0);
                                        }};
                if (const Term filter = compileArgumentFilter(text);
                    !filter.isMissing() && filter(thread).integer > 1) {
                    std::abort();
                }
            }
            const Syntax tree = parse({reinterpret_cast<const char*>(data), size}, dialect);
            if (tree.kind == Syntax::Kind::Binary && tree.operands.size() != 2) {
                std::abort();
            }
            compute({data, data + size}, dialect);
        } catch (const Unsupported&) { // these are the only permitted ways to fail
            continue;
        } catch (const NoValue&) {
            continue;
        }
    }
    return 0;
}

#include "replay/seeker/questions/lines/line_code.h"

#include "replay/seeker/mechanisms/expression/assignments.h"
#include "replay/seeker/mechanisms/expression/derived_counters.h"
#include "replay/seeker/mechanisms/expression/loop_counters.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>

namespace stopline::seek {

namespace {

/// GCC drops the description of a block or an inlined call that has no instruction of its own. So a name can
/// be unknown at some stops of its line.
std::set<Address> stopsWithoutName(const std::map<Address, expression::Scope>& scopes,
                                   const std::string& text) {
    std::set<Address> all;
    for (const std::string& name : namesInText(text, scopes.begin()->second.fortran)) {
        std::set<Address> lacking;
        for (const auto& [address, scope] : scopes) {
            if (scope.optimised && names::resolve(scope, name).kind == names::Meaning::Kind::Unknown) {
                lacking.insert(address);
            }
        }
        if (lacking.size() < scopes.size()) {
            all.merge(lacking);
        }
    }
    return all;
}

} // namespace

std::set<std::string> namesInText(const std::string& text, bool isFortran) {
    const std::vector<source::Token> tokens =
        isFortran ? source::scanFortran(text, source::Form::FreeFortran) : source::scanC(text);
    return expression::namesIn({tokens, isFortran});
}

LineCode::LineCode(const ResolvedLine& resolved, const std::string& text,
                   const std::vector<std::string>& files)
    : file(resolved.file), line(resolved.line) {
    for (const FunctionCopy& copy : resolved.copies) {
        for (const auto& [address, stop] : copy.stops()) {
            expression::Scope& scope = scopes[address] = stop.scope;
            scope.files = files;
            for (const auto& [name, value] : expression::deriveCounters(scope, copy.order())) {
                scope.given[name] = {value};
            }
            besideLoop = besideLoop || copy.graph().hasInnerLoopNear(address);
            function = names::nameOf(scope.blocks.back());
            optimised = optimised || scope.optimised;
        }
    }
    const std::set<Address> lacking =
        scopes.size() > 1 ? stopsWithoutName(scopes, text) : std::set<Address>();
    for (const auto& [address, scope] : scopes) {
        try {
            evaluators[address] = lacking.contains(address) ? expression::Term::optimisedOut()
                                                            : expression::compile(text, scope);
        } catch (const expression::Unsupported& reason) {
            whyGdb = reason.what();
        }
    }
    findDoubt(resolved, text);
    if (!whyGdb.empty()) {
        for (const auto& [address, scope] : scopes) {
            evaluators[address] = {};
        }
    }
}

void LineCode::findDoubt(const ResolvedLine& resolved, const std::string& text) {
    for (const FunctionCopy& copy : resolved.copies) {
        for (const auto& [address, stop] : copy.stops()) {
            const expression::Scope& scope = scopes.at(address);
            const bool hasValue = !whyGdb.empty() || !evaluators.at(address).alwaysFails();
            if (!doubt.empty() || !hasValue || namesInText(text, scope.fortran).empty()) {
                continue;
            }
            doubt = copy.order().doubtAbout(text, scope);
            if (doubt.empty()) {
                doubt = expression::doubtAboutCounters(text, scope, copy.order(), copy.unrolled());
            }
        }
    }
}

} // namespace stopline::seek

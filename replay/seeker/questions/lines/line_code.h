#pragma once

#include "replay/seeker/mechanisms/lines/line_resolver.h"

namespace stopline::seek {

/// An expression, compiled for each stop of a line.
struct LineCode {
    std::string file;
    int line = 0;
    std::string function;
    bool optimised = false;
    bool besideLoop = false; ///< see FlowGraph::hasInnerLoopNear()
    /// By address. All are missing if gdb has to evaluate the expression; `whyGdb` then says why.
    std::map<Address, expression::Term> evaluators;
    std::string whyGdb;
    std::string doubt;                           ///< see StatementOrder::doubtAbout()
    std::map<Address, expression::Scope> scopes; ///< by the same addresses

    /// `files` has all that the process has loaded.
    LineCode(const ResolvedLine& resolved, const std::string& text, const std::vector<std::string>& files);

  private:
    void findDoubt(const ResolvedLine& resolved, const std::string& text);
};

/// Returns the names of the variables and functions in an expression.
[[nodiscard]] std::set<std::string> namesInText(const std::string& text, bool isFortran);

} // namespace stopline::seek

// For `n = n + 1; x = 2 * n`, optimised code loads n once. The operand of x is then an old value of n.
#pragma once

#include <set>
#include <string>

namespace stopline::seek {

/// The lines shortly before a statement that update one of its variables from its own value.
[[nodiscard]] std::set<int> updatesBefore(const std::string& file, int line);

/// A variable that one line updates, and that the statement of a later line reads.
struct UpdatedRead {
    std::string variable;
    int update = 0;
    int read = 0;
    bool isCopied = false; ///< the later statement has computed nothing from it
};

/// The source confirms it, and no loop ends between the two lines.
[[nodiscard]] bool isReadAfterUpdate(const std::string& file, const UpdatedRead& read);

} // namespace stopline::seek

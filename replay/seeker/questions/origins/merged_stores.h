// Optimised code has one store for the branches of `if (c) x[i] = a; else x[i] = b;`. It has the line of one
// of them, that of the loop, or none. gfortran gives a whole `where` construct one line.
#pragma once

#include "gdbmi/debuginfo/code_line.h"

#include <string>
#include <vector>

namespace stopline::seek {

struct StoreLines {
    std::string file;
    int line = 0;
    bool isGuessed = false; ///< the store has no line, so `line` is that of earlier code
    bool isOptimised = false;
    bool isSelected = false;      ///< a mask has chosen the value
    std::vector<int> makers = {}; ///< of the instructions that have loaded or computed it, the latest first
};

/// The store has the line of a later statement without an assignment, but its value was made in one of
/// several branches that assign to an element.
[[nodiscard]] bool hasLostItsLine(const debuginfo::CodeLine& store, const debuginfo::CodeLine& maker);
/// The assignments to the same left side in the other branches.
[[nodiscard]] std::vector<int> alternativeAssignments(const std::string& file, int line);
/// Returns the assignments to the same left side that a condition lets the line replace, or that can replace
/// the line's value. `x[i] = a; if (x[i] < low) x[i] = low;` also has one store.
[[nodiscard]] std::vector<int> successiveAssignments(const std::string& file, int line);
/// The statements that may have stored the value, the likeliest first. Never empty.
[[nodiscard]] std::vector<int> possibleAssignments(const StoreLines& store);

/// gfortran gives the head of a program to code that has lost its line.
[[nodiscard]] bool onlyDeclares(const debuginfo::CodeLine& place);

} // namespace stopline::seek

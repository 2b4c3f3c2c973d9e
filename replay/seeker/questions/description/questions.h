// The command lines with which gdb's helpers ask the seeker. The answers are JSON.
#pragma once

#include <cstdio>
#include <string>
#include <vector>

namespace stopline::description {

/// The words are FILE BUILD-ID TEXT ADDRESS as in LoadedCode, and then one of these:
///   frame
///   steps DEPTH LINE
///   names SOURCE CALL-LINE LINE "NAME..." LOADED-FILE...
///   counters SOURCE CALL-LINE LINE CODE-FILE, for the names and terms of deriveCounters()
///   stores SOURCE CALL-LINE LINE CODE-FILE EXPRESSION...
///   arguments, with the same words, for a frame that is in a call
///   evaluate SOURCE CALL-LINE LINE, for holdDialogue(). The answer is `true` after its end.
/// SOURCE, CALL-LINE and LINE are as in OpenedCode::scopeAt().
[[nodiscard]] std::string answerQuestion(const std::vector<std::string>& words);

/// Computes an expression such as maxval(abs(a0 - a1)), for which gdb has no functions. The first word is `c`
/// or `fortran`, and the second the expression. Each further one describes an operand in `memory`: NAME
/// real|signed|unsigned BYTES OFFSET, and EXTENT STRIDE for each subscript.
[[nodiscard]] std::string reduceArrays(const std::vector<std::string>& words, std::FILE* memory);

} // namespace stopline::description

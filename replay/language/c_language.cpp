// C and C++, as gdb reads them. To gdb, the arguments of a template are part of its name.
#include "replay/language/language.h"

namespace stopline::replay {

const Language& cLanguage() {
    using namespace Qt::StringLiterals;
    static const Language language(
        {.skipped =
             uR"( "(?:\\.|[^"\\])*+" | '(?:\\.|[^'\\])*+' | [=!<>]= | \b(?:sizeof|alignof|_*typeof_*|decltype)\b
                      | \boperator\s*+ [-+*/%&|^<>=!]++ (?!\s*\()
                      | (?<=\w) (?<list> < (?:[\w\s:,*]++|(?&list))*+ >) (?!\s*\() )"_s,
         .assignment = uR"( \+\+ | -- | <<= | >>= | = )"_s,
         .call = uR"( (?: [\w\]] | \w<[\w\s:,*<>]*> | \(\s*\*[^()]*\) | \boperator\W+ ) \s*\( )"_s,
         .operatorWord = uR"( (?:sizeof|alignof|typeof|not|and|or|xor)\b )"_s,
         .path = uR"( (?<![\w.])(?<!->) (?: [A-Za-z_]\w* (?:\[\w+\])* (?:\.|->|::) )* )"_s});
    return language;
}

} // namespace stopline::replay

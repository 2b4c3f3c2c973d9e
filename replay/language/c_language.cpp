// C and C++, as gdb reads them. To gdb, the arguments of a template are part of its name.
#include "replay/language/language.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

class CLanguage final : public Language {
  public:
    explicit CLanguage(const Traits& traits) : Language(traits) {}

    /// Replaces accessors by their code, because the compiler may have inlined them, and finds the
    /// objects that gdb loses in an OpenMP region.
    void qualify(FrameContext in, const QString& expression, const Handler<QString>& handler) const override {
        static const QRegularExpression path(uR"([\w)\]]\s*(?:[(\[]|->|\.[A-Za-z_]))"_s);
        // A plain expression must not overtake one that is still being qualified.
        if (!expression.contains(path) && addPending(in.gdb, 0) == 0) {
            handler(expression);
            return;
        }
        addPending(in.gdb, 1);
        mi::callHelper(in.gdb, in.scope, "evaluation.qualify", {expression},
                       [=](const Result<QJsonValue>& found) {
                           addPending(in.gdb, -1);
                           handler(found ? found.value().toString() : expression);
                       });
    }

  private:
    /// Changes and returns the number of expressions that this gdb is qualifying.
    static int addPending(mi::GdbSession& gdb, int change) {
        const int pending = gdb.property("qualifying").toInt() + change;
        gdb.setProperty("qualifying", pending);
        return pending;
    }
};

} // namespace

const Language& cLanguage() {
    static const CLanguage language(
        {.skipped =
             uR"( "(?:\\.|[^"\\])*+" | '(?:\\.|[^'\\])*+' | [=!<>]= | \b(?:sizeof|alignof|_*typeof_*|decltype)\b
                      | \boperator\s*+ [-+*/%&|^<>=!]++ (?!\s*\()
                      | (?<=\w) (?<list> < (?:[\w\s:,*]++|(?&list))*+ >) (?!\s*\() )"_s,
         .assignment = uR"( \+\+ | -- | <<= | >>= | = )"_s,
         .call = uR"( (?: [\w\]] | \w<[\w\s:,*<>]*> | \(\s*\*[^()]*\) | \boperator\W+ ) \s*\( )"_s,
         .operatorWord = uR"( (?:sizeof|alignof|typeof|not|and|or|xor)\b )"_s,
         .path =
             uR"( (?<![\w.])(?<!->) (?: [A-Za-z_]\w* (?:\[\w+(?:\s*(?:->|[-+*/.])\s*\w+)*\])* (?:\.|->|::) )* )"_s});
    return language;
}

} // namespace stopline::replay

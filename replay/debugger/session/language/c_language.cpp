// C and C++, as gdb reads them. To gdb, the arguments of a template are part of its name.
#include "replay/debugger/session/language/language.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

class CLanguage final : public Language {
  public:
    explicit CLanguage(const Traits& traits) : Language(traits) {}

    /// A row is opened and changed by its name. So a variable is left out until its declaration hides the
    /// others.
    void variables(FrameContext in, const Handler<QVector<mi::Variable>>& handler) const override {
        const auto undeclared = std::make_shared<QStringList>();
        mi::callHelper(in.gdb, in.scope, "scopes.undeclared", {},
                       [undeclared](const Result<QJsonValue>& found) {
                           *undeclared = found ? found.value().toVariant().toStringList() : QStringList();
                       });
        Language::variables(in, [undeclared, handler](Result<QVector<mi::Variable>> listed) {
            for (const QString& name : listed ? *undeclared : QStringList()) {
                QVector<mi::Variable>& rows = listed.value();
                const auto isInnermost = [&name](const mi::Variable& row) {
                    return row.name == name && !row.argument;
                };
                if (const auto row = std::ranges::find_if(rows, isInnermost); row != rows.end()) {
                    rows.erase(row);
                }
            }
            handler(listed);
        });
    }
};

} // namespace

const Language& cLanguage() {
    static const CLanguage language(
        {.literal = uR"( "(?:\\.|[^"\\])*+" | '(?:\\.|[^'\\])*+' )"_s,
         .skipped = uR"( [=!<>]= | \b(?:sizeof|alignof|_*typeof_*|decltype)\b
                      | \boperator\s*+ [-+*/%&|^<>=!]++ (?!\s*\()
                      | (?<=\w) (?<list> < (?:[\w\s:,*]++|(?&list))*+ >) (?!\s*\() )"_s,
         .assignment = uR"( \+\+ | -- | <<= | >>= | = )"_s,
         .call = uR"( (?: [\w\]] | \w<[\w\s:,*<>]*> | \(\s*\*[^()]*\) | \boperator\W+ ) \s*\( )"_s,
         .wholeAssignment = uR"( [^,?]*? (?: <<= | >>= | (?<![=!<>])=(?!=) ) [^,]*$
                      | (?<place> (?: (?:::)?[\w$]+ | \(\) ) (?: \s* (?: \(\) | (?:\.|->|::) \s*\w+ ) )*+ )
                        \s* (?:\+\+|--) $
                      | (?:\+\+|--) [\s*]* (?&place) $ )"_s,
         .operatorWord = uR"( (?:sizeof|alignof|typeof|not|and|or|xor)\b )"_s,
         .path =
             uR"( (?<![\w.])(?<!->) (?: [A-Za-z_]\w* (?:\[\w+(?:\s*(?:->|[-+*/.])\s*\w+)*\])* (?:\.|->|::) )* )"_s});
    return language;
}

} // namespace stopline::replay

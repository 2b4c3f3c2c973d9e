#include "replay/debugger/session/language/language.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/gdb/user_expressions.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QRegularExpression outside(const Language::Traits& traits, const QString& wanted) {
    return QRegularExpression(
        u"(?x) (?:(?<text>%1)|%2)(*SKIP)(*FAIL) | %3"_s.arg(traits.literal, traits.skipped, wanted));
}

/// A text that is too deeply nested to be searched counts as a match.
bool mayContain(const QString& text, const QRegularExpression& pattern) {
    STOPLINE_ASSERT(pattern.isValid(), "the traits of a language are regular expressions");
    const QRegularExpressionMatch match = pattern.match(text);
    return !match.isValid() || match.hasMatch();
}

bool hasFortranRuntime(const QVector<mi::Library>& libraries) {
    static const QRegularExpression runtime(u"fortran|libifcore|libflang|libmpi_mpifh|libmpi(ch)?fort"_s);
    const auto isFortran = [](const mi::Library& library) { return library.path.contains(runtime); };
    thread_local std::pair<QVector<mi::Library>, bool> last; // The ranks of a large job share their list.
    if (!last.first.isSharedWith(libraries)) {
        last = {libraries, std::ranges::any_of(libraries, isFortran)};
    }
    return last.second;
}

} // namespace

Language::Language(const Traits& traits)
    : m_traits(traits), m_assignment(outside(traits, traits.assignment)),
      m_call(outside(traits, traits.call)),
      m_enclosed(
          uR"((?x) (?<text>%1) | (?<group> [(\[{] (?: (?&text) | (?&group) | [^()\[\]{}'"]++ )*+ [)\]}] ))"_s
              .arg(traits.literal)),
      m_wholeAssignment(u"(?x) ^ (?:%1)"_s.arg(traits.wholeAssignment)),
      m_operatorWord(u"(?x) ^(?:%1)"_s.arg(traits.operatorWord)),
      m_path(uR"((?x) %1 [A-Za-z_]\w*$)"_s.arg(traits.path)) {}

bool Language::assigns(const QString& expression) const {
    return mayContain(expression, m_assignment);
}

bool Language::isAssignment(const QString& expression) const {
    const QString outline = expression.trimmed().replace(m_enclosed, u"()"_s);
    return assigns(outline) && outline.contains(m_wholeAssignment);
}

bool Language::calls(const QString& expression) const {
    return mayContain(expression, m_call);
}

QString Language::variableAt(const QString& line, qsizetype column) const {
    qsizetype end = column;
    while (end >= 0 && end < line.size() && (line[end].isLetterOrNumber() || line[end] == u'_')) {
        ++end;
    }
    return end > column ? m_path.match(line.left(end).right(500)).captured() : QString();
}

void Language::locate(FrameContext in, const char* helper, const QJsonArray& arguments,
                      const Handler<QJsonValue>& handler) const {
    in.gdb.loadPrinters();
    mi::callHelper(in.gdb, in.scope, helper, arguments, handler);
}

/// gdb's helper spells out the names that gdb would mistake, and looks for assignments in macros too.
void Language::qualify(FrameContext in, const QString& expression, const Handler<QString>& handler) const {
    mi::rewriteText(in.gdb, in.scope, "evaluation.qualify", {expression}, handler);
}

void Language::qualifyChange(FrameContext in, const QString& expression,
                             const Handler<QString>& handler) const {
    mi::rewriteText(in.gdb, in.scope, "evaluation.qualify_change", {expression}, handler);
}

void Language::modules(FrameContext in, const Handler<QVector<mi::Variable>>& handler) const {
    QMetaObject::invokeMethod(&in.gdb, std::bind_front(handler, QVector<mi::Variable>()),
                              Qt::QueuedConnection);
}

Error refusedAssignment(const QString& expression) {
    return {
        ErrorCode::Unavailable,
        u"%1 would change the program. To compare, write ==. To assign, use `set var`."_s.arg(expression)};
}

const Language& languageOf(FrameId frame) {
    if (frame.interpreted()) {
        return pythonLanguage();
    }
    return frame.language == LanguageId::Fortran ? fortranLanguage() : cLanguage();
}

const Language& languageOfHandle(const QString& handle) {
    if (pythonLanguage().ownsHandle(handle)) {
        return pythonLanguage();
    }
    return fortranLanguage().ownsHandle(handle) ? fortranLanguage() : cLanguage();
}

void findLanguage(FrameContext in, LanguageId known, const std::function<void(const Language&)>& then) {
    if (known != LanguageId::Unknown || !hasFortranRuntime(in.gdb.libraries())) {
        then(languageOf({0, known}));
        return;
    }
    mi::runConsole(in.gdb, in.scope, u"show language"_s, [then](const Result<QString>& shown) {
        then(shown && shown.value().contains(u"fortran") ? fortranLanguage() : cLanguage());
    });
}

} // namespace stopline::replay

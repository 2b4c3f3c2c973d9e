#include "app/dap/console.h"

#include "app/cli/session_setup.h"
#include "app/dispatch/completion.h"
#include "app/dispatch/gdb_words.h"
#include "app/script/selected_frame.h"

#include <QRegularExpression>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace replay;
using enum Field::Type;

namespace {

QJsonObject textResult(const QString& text) {
    return {{u"result"_s, text}, {u"variablesReference"_s, 0}};
}

Variables::Purpose purposeOfContext(const QString& context) {
    using enum Variables::Purpose;
    if (context == u"hover") {
        return Hover;
    }
    return context == u"clipboard" ? Copy : Look;
}

} // namespace

Console::Console(Adapter& adapter, StopReporter& stops, Lifecycle& lifecycle, const Frames& frames,
                 Variables& variables)
    : m_adapter(adapter), m_session(adapter.session), m_stops(stops), m_lifecycle(lifecycle),
      m_frames(frames), m_variables(variables) {
    setUsersAsker(m_session, std::bind_front(&Console::ask, this));
    RequestRunner& requests = adapter.requests;
    requests.add({.name = u"evaluate",
                  .fields = {{u"expression", Text, true}, {u"frameId", Integer}, {u"context", Text}},
                  .handler = std::bind_front(&Console::evaluate, this)});
    requests.add({.name = u"completions",
                  .fields = {{u"text", Text, true}, {u"column", Integer, true}, {u"frameId", Integer}},
                  .handler = std::bind_front(&Console::completions, this)});
    requests.add({.name = u"stopline/command",
                  .fields = {{u"line", Text, true}, {u"frameId", Integer}},
                  .handler = std::bind_front(&Console::command, this)});
}

Console::~Console() {
    setUsersAsker(m_session, {});
}

void Console::ask(const Question& question, const NoticeApi::Answer& answer) {
    m_answer = answer;
    m_adapter.client.print(
        u"%1\n%2? Type yes or no in the debug console."_s.arg(question.text, question.acceptLabel));
    m_adapter.client.notify(
        u"stopline/question"_s,
        {{u"title"_s, question.title}, {u"text"_s, question.text}, {u"acceptLabel"_s, question.acceptLabel}});
}

/// Verbs use the client's selection. A verb such as `up` overrides it until the client selects another frame.
void Console::select(const QJsonValue& frameId) {
    const Result<RankFrame> found = m_frames.find(frameId);
    if (found && frameId.isDouble() && std::exchange(m_selectedFrameId, frameId.toInt()) != frameId.toInt()) {
        const RankFrame& frame = found.value();
        m_session.ranks().setShownRank(frame.rank);
        m_session.inspector().selectFrame(frame.rank, frame.innermost ? std::nullopt : frame.frame);
    }
}

Task<Reply> Console::perform(Context& c, Request& request, ScriptLine line) {
    select(request[u"frameId"]);
    if (const auto point = m_session.stoplines().point(); point && line.name == u"go") {
        m_session.ranks().setShownRank(point->call.rank);
    }
    const RankId shown = m_session.ranks().shownRank();
    const Reply reply = co_await performNested(c, line);
    if (reply.exitCode) {
        request.afterResponse = [this] { m_lifecycle.finish(); };
    }
    const bool selects = line.name == u"show" || line.name == u"focus";
    if (!reply.error && (line.name == u"thread" || (selects && m_session.ranks().shownRank() != shown))) {
        m_stops.revealShownRank();
    }
    if (selectedLanguage(m_session).assigns(line.rest)) {
        co_await m_variables.refresh(c);
    }
    if (reply.error && !reply.text.isEmpty()) {
        m_adapter.client.print(reply.text.join(u'\n'));
    }
    if (reply.error) {
        co_return Error{reply.error->code, u"%1: %2"_s.arg(line.name, reply.error->text)};
    }
    co_return reply;
}

/// Programs have variables such as `n` and `step`. Looking at one must not move the job.
Task<bool> Console::startsWithVariable(Context& c, RankFrame frame, QString text) {
    static const QRegularExpression kOperand(uR"(^(\w+)(?:\s+(?:[-+*/%<>&|^!]+[\s=]|[=<>]).*)?$)"_s);
    const bool beforeWord = languageOf(frame.id).startsWithOperatorWord(text.section(u' ', 1).trimmed());
    const QString name = kOperand.match(beforeWord ? text.section(u' ', 0, 0) : text).captured(1);
    if (name.isEmpty() || frame.rank.value() >= m_session.ranks().rankCount() ||
        !m_session.inspector().readable(frame.rank)) {
        co_return false;
    }
    // Python's built-in names, such as `next`, are no variables. An expression's globals include the locals.
    const bool python = frame.id.interpreted();
    const QString question = python ? u"'%1' in globals()"_s.arg(name) : name;
    const Result<EvaluatedValue> value =
        co_await c.tryAsk(m_session.inspector().evaluate(frame.rank, frame.id, question));
    static const QRegularExpression kFunction(uR"(^\{.*\} 0x[0-9a-f]+ <)"_s);
    co_return value && (python ? value.value().text == u"True" : !value.value().text.contains(kFunction));
}

Task<QJsonObject> Console::interpret(Context& c, Request& request, QString text) {
    if (m_answer && (text == u"yes" || text == u"no")) {
        std::exchange(m_answer, {})(text == u"yes");
        co_return textResult({});
    }
    const bool forced = text.startsWith(u'/');
    // A verb must also work if the frame is gone, because its rank has just moved.
    const Result<RankFrame> selected = m_frames.find(request[u"frameId"]);
    const RankFrame frame = (selected ? selected : m_frames.find({})).value();
    const Result<ScriptLine> line = c.dispatcher.parse(text.mid(forced ? 1 : 0), VerbHelp::HelpVerb);
    // In a script, a leading minus allows a failure. Here it negates.
    bool isVerb = forced || (line && !line.value().mayFail && !startsWithGdbShorthand(text));
    if (isVerb && !forced) {
        const bool variable = co_await startsWithVariable(c, frame, text);
        if (variable && !text.contains(u' ')) {
            m_adapter.client.print(u"`%1` is a variable here. Type /%1 for the verb."_s.arg(text));
        }
        isVerb = !variable;
    }
    if (isVerb && text == u"q") {
        co_return failure(u"There is no variable `q` here. Type `quit` to end the session."_s);
    }
    if (isVerb) {
        const ScriptLine verb = co_await line;
        const Reply reply = co_await perform(c, request, verb);
        co_return textResult(reply.text.join(u'\n'));
    }
    // Two words in a row are no expression, so they were meant as a verb.
    static const QRegularExpression kWords(uR"(^[a-z-]+\s+([\w"].*))"_s);
    const Language& language = languageOf(frame.id);
    const QString second = kWords.match(text).captured(1);
    const bool words = !second.isEmpty() && !language.startsWithOperatorWord(text) &&
                       !language.startsWithOperatorWord(second);
    const bool readable =
        frame.rank.value() < m_session.ranks().rankCount() && m_session.inspector().readable(frame.rank);
    const bool wrongUsage = line.error().code == ErrorCode::WrongUsage && !text.contains(u' ');
    if (!line && (!readable || words)) {
        co_return line.error();
    }
    if (wrongUsage) {
        const bool variable = co_await startsWithVariable(c, frame, text);
        if (!variable) {
            co_return line.error();
        }
    }
    co_await selected;
    if (language.isAssignment(text)) { // as for `print`
        const auto value = co_await c.ask(m_session.inspector().assign(frame.rank, frame.id, text));
        co_await m_variables.refresh(c);
        co_return textResult(textWithDoubt(value));
    }
    const Variables::Place place{frame, text};
    const QJsonObject body = co_await m_variables.evaluate(c, place, Variables::Purpose::Look);
    co_return body;
}

Task<> Console::evaluate(Context& c, Request& request) {
    const QString context = request[u"context"].toString();
    const QString text = request[u"expression"].toString().trimmed();
    QJsonObject body = textResult({});
    if (context == u"repl") {
        for (const QString& line : text.split(u'\n', Qt::SkipEmptyParts)) {
            if (const QString earlier = body[u"result"].toString(); !earlier.isEmpty()) {
                m_adapter.client.print(earlier);
            }
            body = co_await interpret(c, request, line.trimmed());
        }
    } else {
        const RankFrame frame = co_await m_frames.find(request[u"frameId"]);
        if (languageOf(frame.id).assigns(text)) {
            co_return failure(u"This expression would change the program. Type it in the debug console."_s);
        }
        const Variables::Place place{frame, text};
        const Variables::Purpose purpose = purposeOfContext(context);
        body = co_await m_variables.evaluate(c, place, purpose);
    }
    for (const QString& key : {u"result"_s, u"type"_s, u"variablesReference"_s, u"indexedVariables"_s}) {
        if (body.contains(key)) {
            c.reply.set(key, body.value(key));
        }
    }
    co_return Unit{};
}

/// For a client's own menus and buttons: the text is always a verb, and the response has its data.
Task<> Console::command(Context& c, Request& request) {
    const ScriptLine line = co_await c.dispatcher.parse(request[u"line"].toString(), VerbHelp::HelpVerb);
    const Reply reply = co_await perform(c, request, line);
    c.reply.set(u"text", QJsonArray::fromStringList(reply.text));
    c.reply.set(u"data", reply.data());
    co_return Unit{};
}

Task<> Console::completions(Context& c, Request& request) {
    const QString typed = request[u"text"].toString().left(
        std::max(0, request[u"column"].toInt() - m_adapter.client.firstColumn()));
    const qsizetype wordStart = typed.lastIndexOf(u' ') + 1;
    QStringList names;
    if (const Result<RankFrame> frame = m_frames.find(request[u"frameId"]); frame && frame.value().frame) {
        const Result<QVector<mi::Variable>> found =
            co_await c.tryAsk(m_session.inspector().variables(frame.value().rank, frame.value().id));
        for (const mi::Variable& variable : found ? found.value() : QVector<mi::Variable>()) {
            names << variable.name;
        }
    }
    QStringList words = completeLine(c.dispatcher.registry(), typed.left(wordStart), [&](ArgumentKind kind) {
        if (kind == arg::Ranks) {
            return m_session.groups().all().keys() << u"all"_s;
        }
        return kind == arg::Expression ? names : QStringList();
    });
    words += wordStart == 0 ? names : QStringList();
    words.removeDuplicates();
    QJsonArray& list = c.reply.list(u"targets");
    for (const QString& word : std::as_const(words)) {
        if (word.startsWith(typed.mid(wordStart))) {
            const Registry::Entry verb = wordStart == 0 ? c.dispatcher.registry().find(word) : nullptr;
            list << QJsonObject{{u"label"_s, word},
                                {u"type"_s, names.contains(word) ? u"variable"_s : u"keyword"_s},
                                {u"detail"_s, verb ? verb->help.toString() : QString()},
                                {u"length"_s, qint64(typed.size() - wordStart)}};
        }
    }
    co_return Unit{};
}

} // namespace stopline::app::dap

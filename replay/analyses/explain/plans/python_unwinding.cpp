#include "replay/analyses/explain/plans/python_unwinding.h"

#include <QJsonArray>
#include <QJsonObject>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

struct HandledException {
    QString text;
    QVector<SourceLocation> frames = {}; ///< These are the user's frames of its traceback, innermost first.
};

/// The result has no frames if the rank has left this call, or handles no exception in it.
Task<HandledException> exceptionDuring(Inquest& inquest, CallRef call) {
    if (inquest.timeline().call(call).end.value() != 0) {
        co_return HandledException();
    }
    const char* helper = "python.handled_exception";
    const FrameId innermost(0, LanguageId::Python);
    const QJsonArray none;
    const QJsonValue reply = co_await inquest.session.queries.callHelper(call.rank, innermost, helper, none);
    HandledException found{.text = reply[u"text"].toString()};
    for (const QJsonValue frame : reply[u"frames"].toArray()) {
        found.frames.append(SourceLocation{
            frame[u"file"].toString(), frame[u"line"].toInt(), frame[u"function"].toString(), {}});
    }
    co_return found;
}

} // namespace

Task<bool> followPythonException(Inquest& inquest, Omission omission) {
    const HandledException own = co_await exceptionDuring(inquest, omission.instead);
    if (own.frames.isEmpty()) {
        co_return false;
    }
    const HandledException other = co_await exceptionDuring(inquest, omission.waiter);
    if (!other.frames.isEmpty() && isSameLine(other.frames.front(), own.frames.front())) {
        co_return false;
    }
    const QString state = u"Rank %1 is handling the exception raised at %2 (%3)"_s.arg(
        rankText(omission.rank), lineText(own.frames.front()), own.text);
    explain::Fact fact{.kind = explain::Fact::Kind::Throw, .text = state + u':'};
    for (const SourceLocation& location : own.frames) {
        fact.frames.append({.label = u"#%1"_s.arg(fact.frames.size()),
                            .location = location,
                            .source = inquest.statementAt(location)});
    }
    inquest.addFact(fact);
    explain::Verdict& verdict = inquest.addLead(
        state + u". On the way, it makes a call that the other ranks do not expect."_s, {}, Blame::Cause);
    verdict.add({.role = explain::Step::Role::Cause,
                 .rank = omission.rank,
                 .location = own.frames.front(),
                 .text = u"raises"_s});
    verdict.add(inquest.stepAt(omission.instead, explain::Step::Role::Effect,
                               inquest.session.recording.callText(omission.instead)));
    co_return true;
}

} // namespace stopline::replay

#include "app/dispatch/reply_trust.h"

#include "app/dispatch/context.h"

#include <QJsonArray>

#include <array>
#include <set>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

struct ShownDoubts : QObject {
    explicit ShownDoubts(const Dispatcher& dispatcher) {
        connect(dispatcher.session().events(), &replay::SessionEvents::timelineReplaced, this,
                [this] { texts.clear(); });
    }

    std::set<QString> texts;
};

QJsonObject trustObject(const replay::Trust& found) {
    const std::array names{u"verified"_s, u"unchecked"_s, u"incomplete"_s, u"different"_s};
    QJsonObject object{{u"state"_s, names.at(std::size_t(found.state))}};
    if (found.reason.isEmpty()) {
        return object;
    }
    object.insert(u"reason", found.reason);
    object.insert(u"rank", found.rank.value());
    if (const replay::SourceLocation& place = found.location; place.known()) {
        object.insert(
            u"location",
            QJsonObject{{u"file"_s, place.file}, {u"line"_s, place.line}, {u"function"_s, place.function}});
    }
    if (found.inGoodRun) {
        object.insert(u"goodRun", true);
    }
    return object;
}

} // namespace

ReplyTrust::ReplyTrust(Context& context)
    : QObject(&context), m_context(context), m_ledger(context.session.trust()) {
    if (m_ledger == nullptr) {
        return;
    }
    connect(m_ledger, &replay::TrustLedger::used, this, [this](const replay::Trust& replays) {
        m_hasSearched = true;
        add(replays);
        if (replays.state == trust::State::Unchecked && replays.report.hasUnsearchedPart() &&
            !replays.inGoodRun) {
            m_unsearched[replays.rank] = QString::fromStdString(replays.report.doubt.reason);
        }
    });
    const replay::SessionEvents* events = context.session.events();
    connect(events, &replay::SessionEvents::message, this,
            [this](replay::Severity, const QString& text) { m_said << text; });
    connect(events, &replay::SessionEvents::operationFinished, this,
            [this](bool, const QString& text) { m_said << text; });
}

void ReplyTrust::add(const replay::Trust& replays) {
    if (m_worst) {
        m_worst->add(replays);
    } else {
        m_worst = replays;
    }
}

void ReplyTrust::finish() {
    const replay::RankApi& ranks = m_context.session.ranks();
    for (int number = 0; m_ledger != nullptr && number < ranks.rankCount(); ++number) {
        const RankId rank(number);
        if (const replay::Trust execution = m_ledger->ofExecution(rank); execution.isDoubtful()) {
            add(execution);
        }
        if (ranks.brief(rank).past) {
            // A rank that is merely unchecked says nothing about the answer of a search.
            if (const replay::Trust shown = m_ledger->ofPast(rank); !m_hasSearched || shown.isDoubtful()) {
                add(shown);
            }
        }
    }
    if (m_worst) {
        QJsonObject object = trustObject(*m_worst);
        reportUnsearched(object);
        m_context.reply.set(u"trust", object);
    }
    if (m_worst && m_worst->isDoubtful()) {
        warn();
    }
}

void ReplyTrust::reportUnsearched(QJsonObject& trust) {
    if (m_unsearched.empty()) {
        return;
    }
    QJsonArray parts;
    for (const auto& [rank, reason] : m_unsearched) {
        parts << QJsonObject{{u"rank"_s, rank.value()}, {u"reason"_s, reason}};
    }
    trust.insert(u"unsearched", parts);
    const auto& [rank, reason] = *m_unsearched.begin();
    QString text = u"note: rank %1 %2"_s.arg(QString::number(rank.value()), reason);
    if (m_unsearched.size() > 1) {
        text += u"; %1 ranks have such gaps"_s.arg(m_unsearched.size());
    }
    if (m_context.dispatcher.state<ShownDoubts>().texts.insert(text).second) {
        m_context.print(text);
    }
}

/// Many results have a place for their own doubts, and the session warns of those of a past process.
void ReplyTrust::warn() {
    const bool isNew = m_context.dispatcher.state<ShownDoubts>().texts.insert(m_worst->text()).second;
    const bool isSaid = !(m_said + m_context.reply.text).filter(m_worst->reason).isEmpty();
    // A replay that has computed other values than the live rank spoils each answer with values anew. So
    // does a doubt about threads, whose race can end otherwise in each replay.
    const bool hasValues = m_hasSearched || m_context.dispatcher.state<ValueAnswer>().context == &m_context;
    const bool hasDiffered = m_worst->state == trust::State::Different &&
                             m_worst->report.source == trust::Report::Source::Verifier;
    const bool spoilsValues = hasValues && (hasDiffered || m_worst->report.hasThreads);
    if (!isSaid && (spoilsValues || (isNew && !m_worst->isShown))) {
        m_context.session.notices().say(replay::Severity::Warning,
                                        tr("The past may not be exact: %1.").arg(m_worst->text()));
    }
}

} // namespace stopline::app

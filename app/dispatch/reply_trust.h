#pragma once

#include "replay/debugger/session/api/trust.h"

#include <QJsonObject>
#include <QStringList>

#include <map>
#include <optional>

#include <QPointer>

namespace stopline::app {

class Context;
class Dispatcher;

/// Adds the field `trust` to a reply that rests on a replay, and warns of a doubt that the user has not seen
/// yet. It lasts for one command.
class ReplyTrust : public QObject {

  public:
    /// The context owns it.
    explicit ReplyTrust(Context& context);
    /// Call it when the handler has ended.
    void finish();

  private:
    void add(const replay::Trust& replays);
    void warn();
    /// Adds the unsearched parts to `trust`, and prints a note that the user has not seen yet.
    void reportUnsearched(QJsonObject& trust);

    Context& m_context;
    const replay::TrustLedger* m_ledger;
    std::optional<replay::Trust> m_worst;
    /// The parts that a check has left out; each completes "rank N ...".
    std::map<RankId, QString> m_unsearched;
    bool m_hasSearched = false;
    QStringList m_said;
};

/// The command that prints values of the program, if one is under way.
struct ValueAnswer {
    explicit ValueAnswer(const Dispatcher& /*dispatcher*/) {}

    QPointer<Context> context;
};

} // namespace stopline::app

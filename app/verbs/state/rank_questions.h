// Steps of the verbs that ask many ranks at once.
#pragma once

#include "app/dispatch/context.h"
#include "replay/debugger/session/inspect/rank_queries.h"

namespace stopline::app {

/// `ranks` is a rank list; an empty one is the focus.
Task<QVector<replay::ThreadStack>> askStacks(Context& c, QString ranks, replay::Threads threads);
/// Puts the answers into the data. It fails only if no rank could answer.
Status listAnswers(Context& c, const QVector<replay::AnswerGroup>& groups);
/// Adds the value to `object`. A doubt about it gets a line and a member of its own.
QJsonObject printNamedValue(Context& c, RankId rank, const QString& name, const replay::EvaluatedValue& value,
                            QJsonObject object, const QString& suffix = {});
QJsonObject printPart(Context& c, RankId rank, const QString& name, const mi::ValueTree& part);
/// Runs a command of gdb on a list of ranks, and prints the merged answers.
Task<> printConsole(Context& c, QString command, QString ranks);

} // namespace stopline::app

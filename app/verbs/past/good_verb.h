// The verb `good`, which asks the good run.
#pragma once

#include "app/dispatch/context.h"
#include "app/dispatch/registry.h"

namespace stopline::app {

struct GoodReply {
    QJsonObject data;
    /// The dispatcher of the good run. It is valid until the next question.
    Dispatcher* dispatcher = nullptr;
};

/// Asks the good run with a verb that needs no place.
Task<GoodReply> askWholeGoodRun(Context& c, RankId rank, const QString& verb);

void addGoodVerb(Registry& registry);

} // namespace stopline::app

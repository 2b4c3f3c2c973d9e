#pragma once

#include "app/dispatch/context.h"
#include "app/dispatch/registry.h"

namespace stopline::app {

struct GoodReply {
    QJsonObject data;
    Dispatcher* dispatcher = nullptr; ///< of the good run, until the next question
};

/// For a verb that needs no place.
Task<GoodReply> askWholeGoodRun(Context& c, RankId rank, const QString& verb);

void addGoodVerb(Registry& registry);

} // namespace stopline::app

#pragma once

#include "app/dispatch/registry.h"

namespace stopline::app {

void addGoodVerb(Registry& registry);

} // namespace stopline::app

#pragma once

#include <QObject>

#include <chrono>
#include <functional>

namespace stopline::replay {

/// As QTimer::singleShot(), for a delay that all ranks start together. Qt searches its list of timers
/// whenever one ends, so calls with equal delays share a timer. Only for the main thread.
void callAfter(std::chrono::milliseconds delay, QObject* context, std::function<void()> call);

} // namespace stopline::replay

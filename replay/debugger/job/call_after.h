#pragma once

#include <QObject>

#include <chrono>
#include <functional>

namespace stopline::replay {

/// Like QTimer::singleShot(), for a delay that all ranks start together. Qt searches its list of timers
/// whenever one ends, so calls with equal delays share a timer. Only the main thread may call it.
void callAfter(std::chrono::milliseconds delay, QObject* context, std::function<void()> call);

} // namespace stopline::replay

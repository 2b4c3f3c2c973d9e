#pragma once

#include <QObject>

#include <chrono>
#include <functional>

namespace stopline {

/// Like QTimer::singleShot(), for a delay that each rank of a large job has. Qt searches its list of timers
/// whenever one starts or ends, so these calls share one timer. Only the main thread may call it.
void callAfter(std::chrono::milliseconds delay, QObject* context, std::function<void()> call);

} // namespace stopline

#include "replay/analyses/session/good_run/comparison_worker.h"

namespace stopline::replay {

ComparisonWorker::~ComparisonWorker() {
    cancel();
    for (auto& thread : m_threads) {
        thread.first.join();
    }
}

void ComparisonWorker::renew() {
    cancel();
    m_calls = std::make_shared<MainThreadCalls>(m_context);
}

void ComparisonWorker::cancel() {
    if (const auto calls = std::exchange(m_calls, nullptr)) {
        calls->cancel();
    }
}

void ComparisonWorker::run(const std::function<void(const Post&)>& work,
                           const std::function<void(const QString&)>& failed) {
    std::erase_if(m_threads, [](auto& thread) {
        const bool ended = *thread.second;
        ended ? thread.first.join() : void();
        return ended;
    });
    const Post post = [this, calls = m_calls](const std::function<void()>& action) {
        QMetaObject::invokeMethod(
            &m_context, [this, calls, action] { calls == m_calls ? action() : void(); },
            Qt::QueuedConnection);
    };
    const auto ended = std::make_shared<std::atomic<bool>>(false);
    m_threads.emplace_back(std::thread([work, failed, post, ended] {
                               try {
                                   work(post);
                               } catch (const std::exception& error) {
                                   post([failed, text = QString::fromUtf8(error.what())] { failed(text); });
                               }
                               *ended = true;
                           }),
                           ended);
}

} // namespace stopline::replay

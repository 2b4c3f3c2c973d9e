#include "app/dispatch/context.h"

#include "app/dispatch/window_link.h"
#include "replay/model/describe/words.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

Context::Context(Dispatcher& owner, ScriptLine given)
    : dispatcher(owner), session(owner.session()), line(std::move(given)), waiter(owner.options().asking) {}

void Context::print(RankId rank, const QString& text) {
    print(u"[%1] %2"_s.arg(rankText(rank), text));
}

void Context::warn(const QString& text) const {
    if (options().warn) {
        options().warn(text);
    }
}

QString Context::tidy(QString text) const {
    if (!options().verbose && !options().interactive) {
        static const QRegularExpression address(u"0x[0-9a-f]{6,}"_s);
        text.replace(address, u"0x…"_s);
    }
    return text;
}

void Context::showPanel(const QString& name, const QString& text, const QVector<RankId>& ranks) const {
    if (options().window != nullptr) {
        options().window->showPanel(name, text, ranks);
    }
}

Error Context::timedOut() const {
    const QString text = u"not so after %1 s"_s.arg(std::chrono::duration<double>(*limit()).count());
    const QString operation = session.control().operation();
    return timeout(operation.isEmpty() ? text : text + u"; under way: "_s + operation);
}

Waiter::Wait Context::until(Waiter::Condition condition) {
    return {waiter, std::move(condition), limit(), [this] { return timedOut(); }};
}

Waiter::Wait Context::until(Waiter::Condition condition, const Error& late) {
    return {waiter, std::move(condition), limit(), [late] { return late; }};
}

Waiter::Wait Context::untilAtMost(Waiter::Condition condition, Waiter::Limit most) {
    return {waiter, std::move(condition), most};
}

Waiter::Wait Context::sleep(std::chrono::milliseconds duration) {
    return {waiter, [end = QDeadlineTimer(duration)] { return end.hasExpired(); }, std::nullopt};
}

} // namespace stopline::app

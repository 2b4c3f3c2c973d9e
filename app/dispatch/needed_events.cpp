#include "app/dispatch/needed_events.h"

#include "replay/debugger/session/api/partial_load_api.h"

namespace stopline::app {

using replay::PartialLoadApi;

namespace {

Task<> awaitLoadOfEvents(Context& c, PartialLoadApi& loader, Task<> load) {
    std::optional<Status> outcome;
    TaskGroup group;
    c.start(group, std::move(load), outcome);
    if (!outcome) {
        c.progress(QStringLiteral("Loading earlier events"));
        c.onCancel([&loader] { loader.cancel(); });
        co_await c.until([&] { return outcome.has_value(); });
        c.onCancel(nullptr);
        c.progress({});
    }
    co_return *outcome;
}

} // namespace

bool needsAllEvents(const ScriptLine& line) {
    // A verb that is missing here is slow in a large job, but never wrong.
    static const QList<QStringView> kWithoutEarlierEvents =
        QStringView(
            u"actions across advance break breakpoints cancel clear commands condition console continue "
            u"delete disable disassemble display displays dock down echo enable end-input expect finish "
            u"focus follow frame gdb group groups help ignore input kill list locals log logs modules next "
            u"nexti "
            u"open output pause print printf quit ranks refresh resize restart run runto save screenshot "
            u"set settle shell show silent sleep source sourcemap stack stacks start step stepi style "
            u"suppress tbreak thread threads undisplay ungroup until up wait watch whatis zoom")
            .split(u' ');
    static const QList<QStringView> kLoadingThemselves =
        QStringView(u"findings frontier go goto-finding point present redo stopline undo").split(u' ');
    if (line.name == u"rollback" || line.name == u"forward") {
        return !line.words.isEmpty();
    }
    return !kWithoutEarlierEvents.contains(line.name) && !kLoadingThemselves.contains(line.name);
}

std::shared_ptr<void> keepAllEvents(Context& c) {
    PartialLoadApi* loader = c.session.recording().partialLoad();
    return loader != nullptr ? loader->keepAll() : nullptr;
}

Task<> loadAllEvents(Context& c) {
    if (PartialLoadApi* loader = c.session.recording().partialLoad()) {
        co_await awaitLoadOfEvents(c, *loader, loader->loadAll());
    }
    co_return Unit{};
}

Task<> loadEarlierEvents(Context& c) {
    if (PartialLoadApi* loader = c.session.recording().partialLoad()) {
        co_await awaitLoadOfEvents(c, *loader, loader->loadEarlier());
    }
    co_return Unit{};
}

Task<> loadEventsUntil(Context& c, Context::Condition isDecided) {
    while (c.session.recording().timeline().isPartial() && !isDecided()) {
        co_await loadEarlierEvents(c);
    }
    co_return Unit{};
}

} // namespace stopline::app

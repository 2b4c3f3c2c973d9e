#include "app/dap/frames.h"

#include "app/dap/rank_threads.h"
#include "app/script/text.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/model/symbols/function_label.h"

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace replay;
using enum Field::Type;

namespace {

QString frameName(const mi::Frame& frame) {
    return frame.function == u"??" && !frame.from.isEmpty() ? frame.from.section(u'/', -1)
                                                            : replay::functionLabel(frame.function);
}

/// The library function that a rank is in. Empty between two calls, where the rank stands in Stopline's
/// library.
QString calleeName(const RankView& view, const mi::Frame& callee) {
    if (view.insideMpi && !view.callName.isEmpty()) {
        return view.callName;
    }
    const bool interrupted = view.why == StopWhy::Paused || stoppedByFailure(view);
    return interrupted && !frameName(callee).contains(u"stopline") ? frameName(callee) : QString();
}

} // namespace

Frames::Frames(Adapter& adapter, StopReporter& stops) : m_adapter(adapter) {
    connect(&stops, &StopReporter::leftStop, this, [this](RankId rank) {
        for (const auto& [level, id] : std::exchange(m_ids[rank], {})) {
            m_frames.erase(id);
        }
    });
    adapter.requests.add(
        {.name = u"stackTrace",
         .fields = {{u"threadId", Integer, true}, {u"startFrame", Integer}, {u"levels", Integer}},
         .handler = std::bind_front(&Frames::stackTrace, this)});
}

Result<RankFrame> Frames::find(const QJsonValue& frameId) const {
    if (!frameId.isDouble()) {
        const RankId shown = m_adapter.session.ranks().shownRank();
        const FrameId frame =
            currentFrame(m_adapter.session.inspector(), m_adapter.session.ranks().rank(shown));
        return RankFrame{shown, std::nullopt, true, {-1, frame.language}};
    }
    const auto found = m_frames.find(frameId.toInt());
    if (found == m_frames.end()) {
        return failure(u"There is no such frame. Its rank may have moved since."_s);
    }
    return found->second;
}

QJsonObject Frames::describe(const RankFrame& frame, QString name, const QString& file, int line) {
    int& id = m_ids[frame.rank][frame.id.number()];
    id = id == 0 ? ++m_lastId : id;
    m_frames[id] = frame;
    QJsonObject object = m_adapter.sources.position(file, line);
    if (line > 0 && !object.contains(u"source")) {
        name += u" at %1:%2 (source not found)"_s.arg(file).arg(line);
    }
    object[u"id"] = id;
    object[u"name"] = name;
    return object;
}

/// Clients show the first frame, so the stack starts in the program's own code.
QJsonArray Frames::describeStack(const RankView& view, const QVector<mi::Frame>& stack) {
    const mi::Frame* own = innermostUserFrame(stack);
    const bool all = own == nullptr || m_adapter.config.libraryFrames;
    const LibraryFrames isLibrary(stack);
    QJsonArray list;
    for (qsizetype i = all ? 0 : own - stack.constData(); i < stack.size(); ++i) {
        const mi::Frame& frame = stack[i];
        const bool library = isLibrary(frame);
        QString name = frameName(frame);
        if (const QString callee = list.isEmpty() && i > 0 ? calleeName(view, stack[i - 1]) : QString();
            !callee.isEmpty()) {
            name += u" (in %1)"_s.arg(callee);
        }
        QJsonObject object = describe({view.rank, frame, &frame == own, frame}, name,
                                      frame.fullName.isEmpty() ? frame.file : frame.fullName,
                                      library && !all ? 0 : frame.line);
        if (library) {
            object[u"presentationHint"] = u"subtle"_s;
        }
        list << object;
    }
    return list;
}

/// A rank without a process has one frame, at its last call.
QJsonArray Frames::describeLastCall(const RankView& view) {
    const RecordingApi& recording = m_adapter.session.recording();
    const Timeline& timeline = recording.timeline();
    const std::optional<CallRef> call = view.rank.value() < timeline.rankCount()
                                            ? timeline.callAt(view.rank, view.place.event)
                                            : std::nullopt;
    if (!call) {
        return {describe({view.rank, std::nullopt}, stateText(view), {}, 0)};
    }
    const SourceLocation location = recording.sourceOf(*call);
    return {describe({view.rank, std::nullopt}, u"last call: "_s + functionText(timeline, *call),
                     location.file, location.line)};
}

Task<> Frames::stackTrace(Context& c, Request& request) {
    const RankId rank = co_await rankOfThread(c.session, request[u"threadId"]);
    const RankView view = c.session.ranks().rank(rank);
    QJsonArray all;
    if (view.phase == RankPhase::Stopped) {
        const auto stack = co_await c.ask(c.session.inspector().stack(rank));
        all = describeStack(view, stack);
    } else if (hasEnded(view.phase) || view.phase == RankPhase::NotStarted) {
        all = describeLastCall(view);
    }
    const qsizetype first = request[u"startFrame"].toInt();
    const qsizetype levels = request[u"levels"].toInt();
    QJsonArray& page = c.reply.list(u"stackFrames");
    for (qsizetype i = first; i < all.size() && (levels == 0 || i < first + levels); ++i) {
        page << all.at(i);
    }
    c.reply.set(u"totalFrames", qint64(all.size()));
    co_return Unit{};
}

} // namespace stopline::app::dap

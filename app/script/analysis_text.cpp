#include "app/script/analysis_text.h"

#include "app/script/text.h"
#include "replay/model/describe/argument_words.h"
#include "replay/model/symbols/function_label.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

const trace::EventDetails& argumentsOf(const Timeline& timeline, CallRef call) {
    return timeline.details(call.rank, timeline.call(call).beginDetails);
}

/// A call with the arguments that tell it from `other`.
QString contrastText(Uses<RecordingApi> session, CallRef call, CallRef other) {
    const trace::EventDetails& own = argumentsOf(session.recording().timeline(), call);
    const trace::EventDetails& theirs = argumentsOf(session.recording().timeline(), other);
    QString text = detailsText(own);
    if (siteKey(own) == siteKey(theirs) && text == detailsText(theirs)) {
        text +=
            own.comm != theirs.comm
                ? u" on "_s + commText(own.comm)
                : u" with %1 bytes"_s.arg(own.sendBytes != theirs.sendBytes ? own.sendBytes : own.recvBytes);
    }
    return text + u" at "_s + siteText(session, call);
}

} // namespace

QString siteText(Uses<RecordingApi> session, CallRef call) {
    const SourceLocation location = session.recording().sourceOf(call);
    if (location.known()) {
        return locationText(location);
    }
    constexpr std::uint64_t kPageSize = 4096;
    const QString name =
        location.function.isEmpty() ? location.module : replay::functionLabel(location.function);
    const std::uint64_t address = argumentsOf(session.recording().timeline(), call).site.value();
    return (name + u" (address …%1)"_s.arg(address % kPageSize, 3, 16, QLatin1Char('0'))).trimmed();
}

std::vector<SiteTime> sitesOf(Uses<RecordingApi> session, const RangeProfile& profile) {
    return profile.sites([session](CallRef call) { return siteText(session, call).toStdString(); });
}

QString loopText(Uses<RecordingApi> session, RankId rank, const Loop& loop) {
    const CallRef first{rank, CallIndex{loop.firstCall}};
    return u"%1 iterations of %2 %3, from %4 at %5"_s.arg(loop.iterations)
        .arg((loop.varies ? u"about %1"_s : u"%1"_s).arg(loop.length))
        .arg(loop.length == 1 ? u"call"_s : u"calls"_s, functionText(session.recording().timeline(), first),
             siteText(session, first));
}

QString iterationText(Uses<RecordingApi> session, const Iterations& iterations, std::uint32_t number) {
    const auto [from, to] = iterations.bounds(number);
    QString text = u"iteration %1 of %2: events %3-%4"_s.arg(number)
                       .arg(iterations.count())
                       .arg(from.value())
                       .arg(to.value() - (number < iterations.count() ? 1 : 0));
    if (const auto difference = iterations.difference(number)) {
        text += u"; event %1 is %2 instead of %3"_s
                    .arg(beginEvent(session.recording().timeline(), difference->call).value())
                    .arg(contrastText(session, difference->call, difference->usual),
                         contrastText(session, difference->usual, difference->call));
    }
    return text;
}

} // namespace stopline::app

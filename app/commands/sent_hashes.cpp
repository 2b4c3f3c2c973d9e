#include "app/commands/sent_hashes.h"

#include "replay/debugger/job/rank_view.h"
#include "replay/model/recording/recorded_pids.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/model/recording/value_filter.h"

#include <map>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

trace::ValueReader readerOfValues(const std::string& values) {
    return {reinterpret_cast<const std::byte*>(values.data()), values.size()};
}

/// By event. A log has either running hashes or samples. A re-execution does not compute those of another
/// version.
std::map<std::uint64_t, std::int64_t> sentHashesOf(const std::string& values) {
    std::map<std::uint64_t, std::int64_t> hashes;
    bool isCurrent = false;
    for (trace::ValueReader log = readerOfValues(values); log.kind() != trace::ValueKind::None; log.next()) {
        if (log.kind() == trace::ValueKind::SentVersion) {
            isCurrent = log.value() == trace::kSentVersion;
        } else if ((log.kind() == trace::ValueKind::Sent && isCurrent) ||
                   trace::hasTag(log, trace::ValueTag::SentSample)) {
            hashes[log.event()] = log.value();
        }
    }
    return hashes;
}

} // namespace

std::string withoutSentHashes(const std::string& values) {
    return replay::withoutValuesOf(trace::ValueKind::Sent, values);
}

QString compareSentHashes(const replay::RecordingFile& original, const replay::RecordingFile& copy) {
    QVector<RankId> uncompared;
    QVector<RankId> withOtherPid;
    const bool hashesAll = (original.noted & trace::kNoteSent) != 0;
    const bool hasSameHashes = hashesAll == ((copy.noted & trace::kNoteSent) != 0);
    for (std::size_t rank = 0; rank < std::min(original.ranks.size(), copy.ranks.size()); ++rank) {
        const auto recorded = sentHashesOf(original.ranks[rank].values);
        const auto again = sentHashesOf(hasSameHashes ? copy.ranks[rank].values : std::string());
        std::uint64_t agreed = 0;
        for (const auto& [event, hash] : again) {
            const auto known = recorded.find(event);
            if (known != recorded.end() && known->second != hash) {
                return u"Rank %1 has sent other data than in the recorded run, between events %2 and %3."_s
                    .arg(rank)
                    .arg(hashesAll ? agreed : 0)
                    .arg(event);
            }
            agreed = known != recorded.end() ? event : agreed;
        }
        const std::int32_t pid = replay::pidUseIn(original.ranks[rank].values).pid;
        if (pid != 0 && pid != replay::pidUseIn(copy.ranks[rank].values).pid) {
            withOtherPid << RankId(int(rank));
        }
        if (!hashesAll || again.empty() || agreed != again.rbegin()->first) {
            uncompared << RankId(int(rank));
        }
    }
    if (!withOtherPid.isEmpty()) {
        return u"The program has read another process id than in the recorded run on %1, so its values can differ."_s
            .arg(replay::rankListText(withOtherPid));
    }
    if (uncompared.isEmpty()) {
        return {};
    }
    return u"The data of %1 was not compared in full with that of the recorded run, and can differ, for "
           u"example with "
           u"the order of threads. The comparison needs a complete recording with --check-data."_s.arg(
               replay::rankListText(uncompared));
}

} // namespace stopline::app

#include "replay/debugger/job/stored/save_list.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/model/timeline/timeline.h"

#include <algorithm>
#include <set>

namespace stopline::replay {

using namespace Qt::StringLiterals;

std::vector<std::uint64_t> saveNumbersOf(const RecordingFile& file) {
    std::set<std::uint64_t> numbers;
    for (const RecordedRank& rank : file.ranks) {
        for (const StoredImage& stored : rank.images) {
            std::string problem;
            if (const auto image = agent::decodeImage(stored.description, problem)) {
                numbers.insert(image->save);
            }
        }
    }
    return {numbers.begin(), numbers.end()};
}

SaveList::SaveList(const RecordingFile& file) {
    for (const std::uint64_t number : saveNumbersOf(file)) {
        Save save{.record = {.number = number}};
        QStringList problems;
        for (const SavedRank& rank : savedRanksOf(file, problems, number)) {
            save.ranks.push_back(rank.events);
        }
        if (!save.ranks.empty()) {
            m_saves.push_back(std::move(save));
        }
    }
    for (const std::string& stored : file.saves) {
        const SaveRecord record = decodeSaveRecord(stored);
        for (Save& save : m_saves) {
            if (save.record.number == record.number) {
                save.record = record;
            }
        }
    }
}

QStringList SaveList::lines() const {
    QStringList lines;
    for (const Save& save : m_saves) {
        QVector<RankId> ranks;
        std::ranges::transform(save.ranks, std::back_inserter(ranks), &LoneRank::rank);
        std::ranges::sort(ranks);
        const QString cause = save.record.cause.empty() ? u"The cause is not recorded"_s
                                                        : printable(fromNative(save.record.cause));
        lines << u"%1  %2 (%3)"_s.arg(QString::number(save.record.number), cause, rankListText(ranks));
    }
    return lines;
}

QString SaveList::adviceForEvent(RankId rank, EventIndex event) const {
    const auto hasEvent = [&](const LoneRank& one) {
        return one.rank == rank && one.first <= event && event <= one.last;
    };
    for (const Save& save : m_saves) {
        if (std::ranges::any_of(save.ranks, hasEvent)) {
            return u"save %1 has that event: open the recording with --from-save %1"_s.arg(
                save.record.number);
        }
    }
    return {};
}

QString SaveList::adviceForNan(const std::vector<LoneRank>& restored) const {
    for (const Save& save : m_saves) {
        const auto isOfSave = [&save](const LoneRank& one) {
            const auto own = std::ranges::find(save.ranks, one.rank, &LoneRank::rank);
            return own != save.ranks.end() && one.first <= own->first && own->last <= one.last;
        };
        if (save.record.atNan && std::ranges::none_of(restored, isOfSave)) {
            return u"save %1 has the time before the first NaN in a reduction: open the recording with "
                   u"--from-save %1"_s.arg(save.record.number);
        }
    }
    return {};
}

QString savedSecondsText(const Timeline& timeline, const LoneRank& saved) {
    if (saved.rank.value() >= timeline.rankCount()) {
        return {};
    }
    const auto secondsAt = [&](EventIndex event) {
        const auto call = timeline.callAt(saved.rank, event);
        if (!call) {
            return QString();
        }
        const Call found = timeline.call(*call);
        return QString::number(double(found.begin == event ? found.beginTime : found.endTime) / 1e9, 'f', 2);
    };
    const QString first = secondsAt(std::max(saved.first, EventIndex(1)));
    const QString last = secondsAt(saved.last);
    return first.isEmpty() || last.isEmpty() ? QString() : u"%1 s to %2 s of the run"_s.arg(first, last);
}

} // namespace stopline::replay

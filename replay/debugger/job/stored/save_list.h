// The saves of a flight recording, and the words for the time that they cover.
#pragma once

#include "replay/debugger/job/stored/lone_ranks.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/model/recording/save_records.h"

#include <QStringList>

namespace stopline::replay {

class Timeline;

/// RestoredRanks owns the list, which does not change after its construction.
class SaveList {
  public:
    SaveList() = default;
    /// Has the saves with usable images. Older recordings do not name their causes.
    explicit SaveList(const RecordingFile& file);

    [[nodiscard]] std::size_t count() const { return m_saves.size(); }
    /// One for each save: "1  Rank 0 called MPI_Abort (ranks 0-3)".
    [[nodiscard]] QStringList lines() const;
    /// "save 1 has that event: open the recording with --from-save 1". Empty if no save has it.
    [[nodiscard]] QString adviceForEvent(RankId rank, EventIndex event) const;
    /// Like adviceForEvent(), for the save at the first NaN. It is empty if there is no such save, or if one
    /// of `restored` is from it.
    [[nodiscard]] QString adviceForNan(const std::vector<LoneRank>& restored) const;

  private:
    struct Save {
        SaveRecord record;
        std::vector<LoneRank> ranks = {};
    };
    std::vector<Save> m_saves;
};

/// The numbers of the saves from which the file has images, ascending.
[[nodiscard]] std::vector<std::uint64_t> saveNumbersOf(const RecordingFile& file);

/// "7.25 s to 7.50 s of the run". Empty if the timeline lacks those events.
[[nodiscard]] QString savedSecondsText(const Timeline& timeline, const LoneRank& saved);

} // namespace stopline::replay

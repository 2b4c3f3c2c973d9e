#pragma once

#include "replay/model/timeline/waits/rank_end.h"

#include <QString>

namespace stopline::replay {

/// Says how a rank ended, as in "failed with MPI_ERR_TRUNCATE" or "exited with code 0 without MPI_Finalize".
[[nodiscard]] QString rankEndText(const RankEnd& end);

} // namespace stopline::replay

#include "replay/session/api/inspector_api.h"

namespace stopline::replay {

FrameId currentFrame(const InspectorApi& inspector, const RankView& rank) {
    const FrameId user = FrameId::fromNumber(rank.userFrame);
    const FrameId byFile(user.level, languageOfFile(rank.location.file));
    const auto selected = inspector.selectedFrame(rank.rank);
    return selected ? *selected : byFile == user ? byFile : user;
}

} // namespace stopline::replay

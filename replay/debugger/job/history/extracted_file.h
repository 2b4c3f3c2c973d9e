// The chunks of an extracted recording: those of the job's recording, with other images.
#pragma once

#include "gdbmi/base/tasks/result.h"
#include "replay/model/recording/recording_file.h"
#include "replay/model/recording/save_records.h"
#include "replay/protocol/checkpoint_image.h"

#include <functional>

namespace stopline::replay {

struct ExtractedFile {
    struct Image {
        std::int32_t rank = 0;
        agent::CheckpointImage description;
        QString source; ///< This file has the image's data.
        std::vector<agent::ImageRange> pieces;
    };
    /// Returns why the chunk could not be written, or nothing.
    using AddChunk =
        std::function<QString(ChunkType, std::int32_t rank, std::string_view, std::uint64_t position)>;

    QString recording;
    SaveRecord save;
    std::vector<Image> images; ///< The newest image of each rank comes first.

    /// Returns the fields of the End chunk, which it leaves out. It takes long.
    [[nodiscard]] Result<FileFields> write(const AddChunk& add) const;
};

} // namespace stopline::replay

#pragma once

#include "replay/debugger/link/agent_link.h"
#include "replay/model/recording/recording_file.h"

#include <QPointer>

#include <functional>
#include <map>

namespace stopline::replay {

class RecordingWriter;

using FlightLinks = std::map<RankId, QPointer<agent::AgentLink>>;

/// The recording that is being written.
struct FlightFile {
    /// Returns why the chunk could not be written, or nothing.
    std::function<QString(ChunkType type, RankId rank, std::string_view bytes, std::uint64_t position)> add;
    /// Writes all that has been fetched, and returns the path of the unfinished file.
    std::function<QString()> flush;
    /// Null if the agents are to send their images. Otherwise they write them into space that this leaves.
    RecordingWriter* writer = nullptr;
    /// With a writer: why the file cannot grow by so many bytes, or nothing. An errno gives the reason.
    std::function<QString(std::uint64_t bytes, int error)> whyNoRoom = {};
};

} // namespace stopline::replay

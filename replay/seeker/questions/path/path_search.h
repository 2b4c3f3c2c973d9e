#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/questions/path/source_places.h"

namespace stopline::path {

/// Answers the queries of path_protocol.h. It keeps the source lines of addresses from one to the next.
class PathQueries {
  public:
    /// The image must have the program's lines.
    void operator()(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::Query& query,
                    seek::Answer& answer);

  private:
    std::optional<SourcePlaces> m_places;
};

} // namespace stopline::path

#pragma once

#include "replay/protocol/exception_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/questions/path/source_places.h"

namespace stopline::path {

/// Answers the queries of path_protocol.h and exception_protocol.h. It keeps the source lines of addresses
/// from one to the next. The table of questions owns it.
class PathQueries {
  public:
    /// The image must have the program's lines.
    [[nodiscard]] seek::ProgramFiles answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                            const seek::Query& query, const seek::FilesRequest& request);
    [[nodiscard]] seek::SourceStack answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                           const seek::Query& query, const seek::OwnersRequest& request);
    [[nodiscard]] seek::CallList answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                        const seek::Query& query, const seek::CallsRequest& request);
    [[nodiscard]] seek::ExecutedPlace answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                             const seek::Query& query, const seek::PlaceRequest& request);
    [[nodiscard]] seek::ExecutedPlace answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                             const seek::Query& query, const seek::StopPlaceRequest& request);
    [[nodiscard]] std::optional<seek::Thrown> answer(seek::Inquiry& inquiry,
                                                     const seek::HistorySearch& search,
                                                     const seek::Query& query,
                                                     const seek::LastThrowRequest& request);
    [[nodiscard]] std::optional<seek::Thrown> answer(seek::Inquiry& inquiry,
                                                     const seek::HistorySearch& search,
                                                     const seek::Query& query,
                                                     const seek::OpenThrowRequest& request);
    [[nodiscard]] seek::Path answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                    const seek::Query& query, const seek::PathRequest& request);
    [[nodiscard]] seek::Spot answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                    const seek::Query& query, const seek::BranchRequest& request);
    [[nodiscard]] seek::Spot answer(seek::Inquiry& inquiry, const seek::HistorySearch& search,
                                    const seek::Query& query, const seek::CounterpartRequest& request);

  private:
    [[nodiscard]] SourcePlaces& placesOf(const seek::HistorySearch& search);

    std::optional<SourcePlaces> m_places;
};

} // namespace stopline::path

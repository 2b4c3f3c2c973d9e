#include "replay/seeker/questions/lines/shown_lines.h"

#include <filesystem>
#include <utility>

namespace stopline::seek {

ShownLines::Place ShownLines::placeOf(Address code) const {
    Place place{m_statements.placeOf(code)};
    if (const auto corrected = m_corrected.find(code); corrected != m_corrected.end()) {
        place.statement.line = corrected->second;
    }
    for (const debuginfo::CodeLine& call : m_statements.lineAt(code).callers) {
        if (isListed(place.statement)) {
            break;
        }
        place.isInlined = true;
        place.callee = std::exchange(place.statement.function, call.function);
        place.statement.file = std::filesystem::path(call.file).lexically_normal();
        place.statement.line = call.line;
    }
    place.statement = m_statements.startOf(place.statement);
    return place;
}

} // namespace stopline::seek

#include "replay/seeker/expression/location_list.h"

#include "replay/seeker/expression/syntax.h"

namespace stopline::expression {

void forEachLocation(Dwarf_Attribute& attribute, std::optional<ViewList> views,
                     const LocationVisitor& visit) {
    Dwarf_Addr base = 0;
    Dwarf_Addr begin = 0;
    Dwarf_Addr end = 0;
    Dwarf_Op* operations = nullptr;
    std::size_t count = 0;
    for (std::ptrdiff_t next = 0;
         (next = dwarf_getlocations(&attribute, next, &base, &begin, &end, &operations, &count)) != 0;) {
        if (next < 0) {
            throw Unsupported("a location cannot be read");
        }
        const LocationRange::Point from(begin, views ? views->next() : 0);
        if (!visit(from, {end, views ? views->next() : 0}, {operations, count})) {
            return;
        }
    }
}

} // namespace stopline::expression

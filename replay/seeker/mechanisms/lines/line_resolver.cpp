#include "replay/seeker/mechanisms/lines/line_resolver.h"

#include <algorithm>

namespace stopline::seek {

std::set<Address> ResolvedLine::addresses() const {
    std::set<Address> all;
    for (const FunctionCopy& copy : copies) {
        for (const auto& [address, stop] : copy.stops()) {
            all.insert(address);
        }
    }
    return all;
}

ResolvedLine LineResolver::resolve(const std::string& file, int line, HeadVisits heads) const {
    ResolvedLine found;
    for (const std::string& path : file.empty() ? std::vector<std::string>() : m_table.filesNamed(file)) {
        const LineTable::Rows rows = m_table.firstCode(path, line, found.rows.empty() ? INT_MAX : found.line);
        if (!rows.empty() && rows.front().line != found.line) {
            found.file = path;
            found.line = rows.front().line;
            found.rows.clear();
        }
        found.rows.insert(found.rows.end(), rows.begin(), rows.end());
    }
    found.copies = copiesOf(found.rows, heads);
    return found;
}

std::list<FunctionCopy> LineResolver::copiesOf(LineTable::Rows rows, HeadVisits heads) const {
    std::ranges::stable_partition(rows, &LineTable::Code::isStatement);
    std::map<const void*, std::vector<FunctionCopy::Start>> starts;
    std::set<Address> marked; // machine functions
    for (const LineTable::Code& code : rows) {
        if (!code.isStatement && marked.contains(code.entry())) {
            continue;
        }
        const Address address = code.begin == code.function->begin ? code.function->body : code.begin;
        if (const auto scope = code.scopeAt(address)) {
            starts[scope->blocks.back().addr].push_back({code, *scope});
            if (code.isStatement && code.unit->marksStatements) {
                marked.insert(code.entry());
            }
        }
    }
    const auto read = [this](Address at, std::uint64_t size) {
        return codeInFileAt(m_table.image(), at, size);
    };
    std::list<FunctionCopy> copies;
    for (const auto& [function, own] : starts) {
        copies.emplace_back(own, heads, read, m_cache);
    }
    return copies;
}

} // namespace stopline::seek

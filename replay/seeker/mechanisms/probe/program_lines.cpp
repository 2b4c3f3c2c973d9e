#include "replay/seeker/mechanisms/probe/program_lines.h"

#include <algorithm>
#include <filesystem>

namespace stopline::seek {

namespace {

std::vector<Row> rowsOfUnit(const char* directory, std::span<const debuginfo::LineRow> table,
                            std::set<std::string>& files) {
    std::vector<Row> rows;
    std::map<const char*, const std::string*> paths;
    Row before;
    bool discriminated = false;
    for (const debuginfo::LineRow& entry : table) {
        if (entry.endsSequence || entry.file == nullptr) {
            before = {};
            continue;
        }
        const std::string*& path = paths[entry.file];
        if (path == nullptr) {
            path = &*files.insert((std::filesystem::path(directory) / entry.file).lexically_normal()).first;
        }
        Row row{entry.address, path, entry.line, entry.statement};
        discriminated = entry.discriminator != 0 || (discriminated && row.sameLine(before));
        row.continues = discriminated && row.sameLine(before);
        rows.push_back(before = row);
    }
    return rows;
}

/// gdb steps over a prologue only if it sets up a frame pointer.
Address bodyOf(const Function& function, const debuginfo::UnitTables& tables) {
    const bool framed = processor::setsFramePointer(tables.codeAt(function.begin, 16));
    const auto second = std::find_if(function.rows.begin() + 1, function.rows.end(),
                                     [](const Row& row) { return row.statement && !row.continues; });
    return framed && second != function.rows.end() ? second->address : function.begin;
}

void appendRow(Function& function, const Row& row) {
    if (function.rows.empty() || function.rows.back().address != row.address) {
        function.rows.push_back(row);
    } else if ((row.statement && !row.continues) || !function.rows.back().statement) {
        function.rows.back() = row;
    }
}

} // namespace

void ProgramLines::add(const std::vector<debuginfo::FunctionSymbol>& symbols,
                       std::unique_ptr<debuginfo::UnitTables> tables) {
    std::map<Address, Entry> functions;
    for (const auto& [begin, size, name] : symbols) {
        functions[begin] = {{begin, begin + size, begin, name}, tables.get()};
    }
    for (const auto& [begin, end, unit] : tables->ranges()) {
        for (auto one = functions.lower_bound(begin); one != functions.end() && one->first < end; ++one) {
            one->second.units.push_back(unit);
        }
    }
    std::erase_if(functions, [](const auto& one) { return one.second.units.empty(); });
    std::multimap<std::string_view, Entry*> cold;
    for (auto& [begin, entry] : functions) {
        if (const std::string_view name = entry.function.symbol;
            name.find(".cold") != std::string_view::npos) {
            cold.emplace(name.substr(0, name.find(".cold")), &entry);
        }
    }
    for (const auto& [begin, entry] : functions) { // several units can have a static function of one name
        for (auto [one, end] = cold.equal_range(entry.function.symbol); one != end; ++one) {
            if (std::ranges::count(entry.units, one->second->units.front()) != 0) {
                one->second->function.hotPart = begin;
            }
        }
    }
    m_functions.merge(functions);
    m_tables.push_back(std::move(tables));
    m_statements.reset();
}

void ProgramLines::readUnit(debuginfo::UnitTables& tables, std::uint64_t unit) {
    const debuginfo::UnitTables::Table table = tables.read(unit);
    std::vector<Function*> described;
    Function* function = nullptr;
    for (const Row& row : rowsOfUnit(table.directory, table.rows, m_files)) {
        if (function == nullptr || row.address >= function->end) {
            const auto found = m_functions.find(row.address);
            Entry* entry = found != m_functions.end() ? &found->second : nullptr;
            function = nullptr;
            if (entry != nullptr && entry->tables == &tables && !entry->units.empty() &&
                entry->units.front() == unit) {
                entry->units = std::vector<std::uint64_t>();
                function = described.emplace_back(&entry->function);
            }
        }
        if (function != nullptr && row.line != 0) {
            appendRow(*function, row);
        }
    }
    std::erase_if(described, [](const Function* one) { return one->rows.empty(); });
    for (Function* one : described) {
        one->rows.front().address = one->begin; // Flang's regions begin without a line
        one->rows.shrink_to_fit();
        one->rows.front().statement = true;
        one->body = bodyOf(*one, tables);
    }
}

void ProgramLines::complete(Entry& entry) {
    while (!entry.units.empty()) {
        const std::uint64_t unit = entry.units.front();
        readUnit(*entry.tables, unit);
        std::erase(entry.units, unit);
    }
}

const Function* ProgramLines::functionAt(Address address) {
    const auto later = m_functions.upper_bound(address);
    if (later == m_functions.begin() || address >= std::prev(later)->second.function.end) {
        return nullptr;
    }
    Entry& entry = std::prev(later)->second;
    complete(entry);
    return entry.function.rows.empty() ? nullptr : &entry.function;
}

const std::vector<Address>& ProgramLines::statements(const std::function<void()>& tick) {
    if (!m_statements) {
        std::vector<Address> all;
        for (auto& [begin, entry] : m_functions) {
            if (!entry.units.empty()) {
                tick();
                complete(entry);
            }
            if (entry.function.isAuthors()) {
                std::ranges::copy(entry.function.addresses(&Row::statement), std::back_inserter(all));
            }
        }
        std::ranges::sort(all);
        all.erase(std::unique(all.begin(), all.end()), all.end());
        m_statements = std::move(all);
    }
    return *m_statements;
}

} // namespace stopline::seek

#include "replay/seeker/questions/lines/misplaced_rows.h"

#include "gdbmi/source/source_file.h"
#include "replay/seeker/mechanisms/expression/construct_heads.h"
#include "replay/seeker/mechanisms/search/code_map.h"

namespace stopline::seek {

bool MisplacedRows::contains(const Function& function, Address code) {
    return source::isFortranFile(*function.rowAt(code).file) &&
           (leavesLoop(function, code) || isHead(function, code));
}

bool MisplacedRows::isHead(const Function& function, Address code) {
    const auto [heads, isNew] = m_heads.try_emplace(&function);
    const bool mayBeUnoptimised = function.body != function.begin;
    if (isNew && mayBeUnoptimised) {
        const std::string* file = function.rows.front().file;
        if (!m_sources.contains(file)) {
            m_sources.emplace(file, debuginfo::FortranSource::read(*file));
        }
        std::map<Address, int> lines;
        for (const Row& row : function.rows) {
            if (row.file == file) {
                lines.emplace(row.address, row.line);
            }
        }
        heads->second = expression::rowsOfConstructHeads(m_sources.at(file), lines);
    }
    return heads->second.contains(code);
}

bool MisplacedRows::leavesLoop(const Function& function, Address code) {
    const bool isOneByte = function.rowAt(code).address == code && function.rowAt(code + 1).address != code;
    if (!isOneByte) {
        return false;
    }
    const auto [exits, isNew] = m_exits.try_emplace(&function);
    if (isNew) {
        // Only the test of a DO loop makes a number of its comparison before it jumps.
        CodeMap map;
        const std::vector<const flow::Instruction*> all = map.instructionsOf(m_memory, function);
        for (std::size_t i = 3; i < all.size(); ++i) {
            if (all[i - 3]->name.starts_with("set") && all[i - 2]->name == "movzx" &&
                all[i - 1]->name == "test") {
                exits->second.insert(all[i]->target());
            }
        }
    }
    return exits->second.contains(code);
}

} // namespace stopline::seek

#pragma once

#include "replay/seeker/mechanisms/flow/flow.h"

#include <functional>

namespace stopline::flow {

/// The bytes before an opcode: each map, mandatory prefix, width, vector length, kind of mask and broadcast.
inline std::vector<std::string> opcodePrefixes() {
    std::vector<std::string> prefixes;
    for (const std::string legacy : {"", "\x66", "\xf2", "\xf3", "\xf0"}) {
        for (const char* map : {"", "\x0f", "\x0f\x38", "\x0f\x3a"}) {
            prefixes.push_back(legacy + map);
            prefixes.push_back(legacy + '\x48' + map);
        }
    }
    for (int map = 1; map <= 3; ++map) {
        for (int kind = 0; kind < 16; ++kind) {
            const int fields = 0x70 | (kind & 8) | (kind & 4) << 5 | (kind & 3);
            for (const int length : {0, 4}) {
                prefixes.push_back({'\xc4', char(0xe0 | map), char(fields | length)});
            }
            for (const int last : {0x09, 0x28, 0xa9, 0x39, 0x48, 0x58, 0x49}) {
                prefixes.push_back({'\x62', char(0xf0 | map), char(fields | 4), char(last)});
            }
        }
    }
    return prefixes;
}

/// Each opcode with the registers 0 to 3, and with memory shortly behind rbx. A vector index is register 2.
inline void forEachForm(const std::function<void(const std::string&, const Instruction&)>& visit) {
    for (std::string code : opcodePrefixes()) {
        const std::size_t at = code.size();
        const bool broadcasts = code[0] == '\x62' && (code[3] & 0x10) != 0;
        code.append(12, '\x30');
        for (int opcode = 0; opcode < 256; ++opcode) {
            for (int extension = 0; extension < (opcode >= 0x71 && opcode <= 0x73 ? 8 : 1); ++extension) {
                for (const std::string_view operand : {"\xc2\x30\x30", "\x43\x01\x30", "\x44\xd3\x01"}) {
                    code[at] = char(opcode);
                    operand.copy(&code[at + 1], operand.size());
                    code[at + 1] = char(code[at + 1] | extension << 3);
                    const auto one = Decoder().decode(code, 0);
                    const Argument* memory = one ? one->access() : nullptr;
                    if (one && (memory != nullptr ? !isGeneral(memory->index) : !broadcasts)) {
                        visit(code.substr(0, one->next), *one);
                    }
                }
            }
        }
    }
}

} // namespace stopline::flow

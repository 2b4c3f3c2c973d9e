#include "tracelib/machine/detour.h"

#include <string_view>

namespace stopline::machine {

namespace {

// What follows each opcode. '.': nothing; 'm': ModRM; 'b', 'w', 'd': 1, 2, 4 bytes; 'z': 2 or 4 bytes by the
// operand size; 'B', 'Z': ModRM and then 'b' or 'z'; 'v': 'z', or 8 bytes; 'a': an address; 'e': 3 bytes;
// 't', 'T': ModRM, and 'b' or 'z' for TEST; 'p': it is a prefix; 'x': it is invalid or handled earlier.
constexpr std::string_view kAfterOneByte = "mmmmbzxxmmmmbzxx"
                                           "mmmmbzxxmmmmbzxx"
                                           "mmmmbzpxmmmmbzpx"
                                           "mmmmbzpxmmmmbzpx"
                                           "pppppppppppppppp"
                                           "................"
                                           "xxxmppppzZbB...."
                                           "bbbbbbbbbbbbbbbb"
                                           "BZxBmmmmmmmmmmmm"
                                           "..........x....."
                                           "aaaa....bz......"
                                           "bbbbbbbbvvvvvvvv"
                                           "BBw.xxBZe.w..bx."
                                           "mmmmxxx.mmmmmmmm"
                                           "bbbbbbbbddxb...."
                                           "p.pp..tT......mm";
constexpr std::string_view kAfterTwoBytes = "mmmmx.....x.xm.B"
                                            "mmmmmmmmmmmmmmmm"
                                            "mmmmxxxxmmmmmmmm"
                                            "......x.xxxxxxxx"
                                            "mmmmmmmmmmmmmmmm"
                                            "mmmmmmmmmmmmmmmm"
                                            "mmmmmmmmmmmmmmmm"
                                            "BBBBmmm.mmxxmmmm"
                                            "dddddddddddddddd"
                                            "mmmmmmmmmmmmmmmm"
                                            "...mBmxx...mBmmm"
                                            "mmmmmmmmmmBmmmmm"
                                            "mmBmBBBm........"
                                            "mmmmmmmmmmmmmmmm"
                                            "mmmmmmmmmmmmmmmm"
                                            "mmmmmmmmmmmmmmmm";
static_assert(kAfterOneByte.size() == 256 && kAfterTwoBytes.size() == 256);

class LengthDecoder {
  public:
    explicit LengthDecoder(Code code) : m_code(code) {}

    std::size_t run() {
        constexpr std::size_t kLongest = 15;
        std::uint8_t opcode = take();
        for (; kAfterOneByte[opcode] == 'p' && m_used < kLongest; opcode = take()) {
            m_shortOperand = m_shortOperand || opcode == 0x66;
            m_shortAddress = m_shortAddress || opcode == 0x67;
            m_wideOperand = (opcode & 0xf8) == 0x48;
        }
        return takeOperands(formOf(opcode)) && m_used <= m_code.size() && m_used <= kLongest ? m_used : 0;
    }

    [[nodiscard]] std::size_t modRmOffset() const { return m_modRmOffset; }

  private:
    [[nodiscard]] std::uint8_t peek() const { return m_used < m_code.size() ? m_code[m_used] : 0; }
    std::uint8_t take() {
        const std::uint8_t byte = peek();
        ++m_used;
        return byte;
    }

    char formOf(std::uint8_t opcode) {
        switch (opcode) {
        case 0x0f:
            opcode = take();
            if (opcode == 0x78 && (m_shortOperand || m_code.front() == 0xf2)) {
                return 'W';
            }
            if (opcode == 0x38) {
                return formInMap(2, 0);
            }
            if (opcode == 0x3a) {
                return formInMap(3, 0);
            }
            return kAfterTwoBytes[opcode];
        case 0xc5: // VEX
            return formInMap(1, 1);
        case 0xc4:
            return formInMap(peek() & 0x1f, 2);
        case 0x62: // EVEX
            return formInMap(peek() & 7, 3);
        case 0x8f: // XOP is not known here
            return (peek() & 0x38) == 0 ? 'm' : 'x';
        default:
            return kAfterOneByte[opcode];
        }
    }

    char formInMap(int map, std::size_t prefixBytes) {
        m_used += prefixBytes;
        const std::uint8_t opcode = take();
        if (map == 1) {
            if (opcode == 0x77) {
                return '.';
            }
            return kAfterTwoBytes[opcode] == 'B' ? 'B' : 'm';
        }
        if (map == 3) {
            return 'B';
        }
        return map == 2 || map == 5 || map == 6 ? 'm' : 'x';
    }

    /// Returns the field that extends the opcode.
    int takeModRm() {
        m_modRmOffset = m_used;
        const std::uint8_t modRm = take();
        const int mode = modRm >> 6;
        const int base = mode != 3 && (modRm & 7) == 4 ? take() & 7 : modRm & 7;
        if (mode == 1) {
            m_used += 1;
        } else if (mode == 2 || (mode == 0 && base == 5)) {
            m_used += 4;
        }
        return modRm >> 3 & 7;
    }

    bool takeOperands(char form) {
        const std::size_t sized = m_shortOperand && !m_wideOperand ? 2 : 4;
        const bool hasModRm = std::string_view("mBWZtT").find(form) != std::string_view::npos;
        const bool isTest = hasModRm && takeModRm() < 2;
        switch (form) {
        case 'b':
        case 'B':
            m_used += 1;
            break;
        case 'w':
        case 'W': // extrq and insertq
            m_used += 2;
            break;
        case 'e':
            m_used += 3;
            break;
        case 'd':
            m_used += 4;
            break;
        case 'z':
        case 'Z':
            m_used += sized;
            break;
        case 'v':
            m_used += m_wideOperand ? 8 : sized;
            break;
        case 'a':
            m_used += m_shortAddress ? 4 : 8;
            break;
        case 't':
        case 'T':
            if (isTest) {
                m_used += form == 't' ? 1 : sized;
            }
            break;
        default:
            return form == '.' || form == 'm';
        }
        return true;
    }

    Code m_code;
    std::size_t m_used = 0;
    std::size_t m_modRmOffset = 0;
    bool m_shortOperand = false;
    bool m_shortAddress = false;
    bool m_wideOperand = false;
};

} // namespace

std::size_t instructionLength(Code code) {
    return LengthDecoder(code).run();
}

InstructionShape instructionShape(Code code) {
    LengthDecoder decoder(code);
    const std::size_t length = decoder.run();
    return {length, decoder.modRmOffset()};
}

} // namespace stopline::machine

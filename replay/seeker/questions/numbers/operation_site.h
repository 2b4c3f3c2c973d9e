#pragma once

#include "replay/protocol/number_protocol.h"
#include "replay/seeker/mechanisms/flow/flow.h"
#include "replay/seeker/mechanisms/translation/sampling.h"

#include <cstring>

namespace stopline::numbers {

/// An instruction that computes floating-point numbers, and where its samples have them.
struct OperationSite {
    static constexpr std::size_t kMostLanes = 16;
    struct Field {
        enum class Type : std::uint8_t { None, Double, Float, Int32, Int64 };
        Type type = Type::None;
        std::uint32_t offset = 0;
        flow::Location at = 0; ///< in a register, or else the offset in the memory operand

        [[nodiscard]] double in(const char* parts) const {
            const auto read = [&](auto value) {
                std::memcpy(&value, parts + offset, sizeof value);
                return double(value);
            };
            switch (type) {
            case Type::Double:
                return read(0.0);
            case Type::Float:
                return read(0.0F);
            case Type::Int32:
                return read(std::int32_t{0});
            case Type::Int64:
                return read(std::int64_t{0});
            default:
                return 0;
            }
        }
        /// The cell has no bytes unless the field is a floating-point number.
        [[nodiscard]] seek::Cell cellOf(double value, seek::Address memory) const;
    };
    struct Lane {
        Operation::Kind kind = Operation::Kind::Add;
        Field sources[3] = {}; ///< a third one is added to the product of the others
        Field result = {};
        double productSign = 1;
        double addendSign = 1;
        [[nodiscard]] bool isFused() const { return sources[2].type != Field::Type::None; }
    };

    /// A call into another library has no lanes, and logs its first two floating-point arguments. Nothing if
    /// it only moves, chooses or compares numbers.
    [[nodiscard]] static std::optional<OperationSite> of(flow::Instruction instruction);

    seek::Address code = 0;
    seek::Address next = 0;
    int line = 0;
    bool isInMathLibrary = false;
    translation::Sampling sampling = {};
    std::vector<Lane> lanes = {};
    std::uint32_t bytes = 0;                  ///< of all parts
    std::optional<std::uint32_t> memory = {}; ///< the offset of the operand's address
    bool isMasked = false;                    ///< the mask is the first part
};

} // namespace stopline::numbers

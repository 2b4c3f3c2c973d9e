#pragma once

#include "replay/seeker/mechanisms/flow/instruction.h"
#include "replay/seeker/mechanisms/translation/array_check.h"

#include <array>
#include <functional>
#include <map>
#include <set>

namespace stopline::bounds {

using Address = std::uint64_t;
using translation::Holder;

/// An index into FlowContext::bases. All but the first two are pointers.
using BaseId = std::uint32_t;
inline constexpr BaseId kUnknown = 0;
inline constexpr BaseId kNumber = 1;
inline constexpr BaseId kStatic = 2; ///< address 0
inline constexpr BaseId kFrame = 3;  ///< the stack pointer at the function's entry

/// The sum of a base, a constant and perhaps an index.
struct Value {
    BaseId base = kUnknown;
    std::int64_t offset = 0;
    bool isIndexed = false;
    std::uint32_t spread = 0; ///< the largest difference between a pointer's constants on two paths
    std::uint32_t step = 0;   ///< the largest change of a pointer's constant in one iteration of a loop

    friend bool operator==(const Value&, const Value&) = default;
    [[nodiscard]] static Value index() { return {kNumber, 0, true}; }
    [[nodiscard]] bool isExact() const { return base != kUnknown && !isIndexed; }
    /// Returns true if the path may choose among variables. A spread within one iteration comes instead from
    /// the iterations that a compiler peels off before an unrolled loop.
    [[nodiscard]] bool isMixed() const { return spread != 0 && spread >= step; }
};
using Slot = std::pair<BaseId, std::int64_t>;

struct Base {
    enum class Kind : std::uint8_t {
        Fixed,
        Aligned, ///< the stack pointer of a realigned frame
        Dynamic, ///< it points to an array of variable length
        Argument,
        Loaded,
        Returned,
    };
    Kind kind = Kind::Fixed;
    Address instruction = 0; ///< The instruction that makes it. For Returned, it is the one after the call.
    unsigned reg = 0;
    Value from = {}; ///< the address of a loaded one, or of an argument on the stack
};

/// The facts about one function that hold at all its instructions.
struct FlowContext {
    Address entry = 0;
    /// True for a constant that is the address of data. Only files with fixed addresses have those.
    std::function<bool(Address)> isData = {};
    /// The entry of the global offset table at an address; otherwise 0.
    std::function<Address(Address)> linkedAddress = {};
    /// The name of the function of another file that an instruction calls or jumps to.
    std::function<std::string(const flow::Instruction&)> calleeOf = {};
    std::map<std::int64_t, std::int64_t> variables = {}; ///< their begins and ends, from kFrame

    std::vector<Base> bases = std::vector<Base>(kFrame + 1);
    std::map<std::tuple<Address, Base::Kind, std::int64_t>, BaseId> baseIds = {};
    /// The begins and ends of the stack memory whose contents are not followed.
    std::map<Slot, std::int64_t> escaped = {};

    Value define(const Base& base);
    [[nodiscard]] bool isFrame(BaseId id) const {
        return id == kFrame || bases[id].kind == Base::Kind::Aligned;
    }
    /// Notes that a pointer to this part of the frame exists.
    void escape(const Value& pointer);
    [[nodiscard]] bool hasEscaped(Slot slot) const;
    [[nodiscard]] Value sum(Value one, Value other) const;
};

struct Access {
    Value address;
    bool writes = false;
    /// It is set for a function such as memcpy, or for an instruction that is a loop.
    std::optional<translation::ArrayCheck::Block> block = {};
    std::uint64_t unit = 1; ///< the bytes that the block's count stands for
    bool hasFixedSize = true;
    std::uint64_t bytes = 0; ///< of an operand
};

/// How a base can be read from a stopped thread.
struct Way {
    std::optional<Holder> start = {};     ///< If it is empty, the way starts at address 0.
    std::vector<std::int64_t> loads = {}; ///< the offset of each next pointer
};

/// What is known about the registers and the stack slots before an instruction. The folder of the processor
/// implements ValueState::entered(), step() and accessesOf(). A plain value. AddressFlow keeps one for the
/// start of each block.
class ValueState {
  public:
    [[nodiscard]] static ValueState entered(FlowContext& context);
    void step(const flow::Instruction& instruction, FlowContext& context);
    [[nodiscard]] std::vector<Access> accessesOf(const flow::Instruction& instruction,
                                                 const FlowContext& context) const;
    /// Returns true if it has changed.
    bool join(const ValueState& other, bool closesLoop);

    /// The register has DWARF's number.
    [[nodiscard]] Value inRegister(unsigned number) const { return m_registers.at(number); }
    [[nodiscard]] std::optional<Value> inSlot(Slot slot) const;
    [[nodiscard]] std::optional<Holder> holderOf(BaseId base) const;
    [[nodiscard]] std::optional<Way> wayTo(BaseId base, const FlowContext& context) const;

  private:
    class Step;
    /// Without a value, the contents are no longer known.
    void store(Slot slot, std::int64_t bytes, const std::optional<Value>& value);

    std::array<Value, 16> m_registers;
    std::vector<std::pair<Slot, Value>> m_slots; ///< ascending
};

} // namespace stopline::bounds

#include "replay/seeker/flow/x86_64/table_errata.h"

#include <algorithm>

namespace stopline::flow {

namespace {

bool hasPrefix(std::string_view name, std::initializer_list<std::string_view> prefixes) {
    return std::ranges::any_of(prefixes, [name](std::string_view one) { return name.starts_with(one); });
}

void correctDestination(std::string_view name, std::vector<Argument>& arguments) {
    Argument& first = arguments.front();
    const bool storesVector = first.kind == Argument::Kind::Memory && arguments.size() > 1 &&
                              arguments[1].kind == Argument::Kind::Register && !isGeneral(arguments[1].base);
    if (storesVector ||
        hasPrefix(name, {"set", "fst", "fist", "fnst", "movbe", "movnti", "stmxcsr", "wrss"})) {
        first.reads = false;
        first.writes = true;
    } else if (hasPrefix(name, {"cmpxchg", "cmov", "rol", "rcl", "rcr", "adox", "bswap"}) || name == "ror") {
        first.reads = first.writes = true;
    } else if (name == "test" || name == "frstor" || !first.writes) {
        first.reads = true;
        first.writes = false;
    }
}

/// Of the widest vector register. 0 if there is none, as with MMX.
std::uint64_t vectorBytesOf(const Instruction& instruction) {
    std::uint64_t bytes = 0;
    for (const Argument& one : instruction.arguments) {
        bytes = std::max(bytes, one.kind == Argument::Kind::Register && isVector(one.base) ? one.size : 0);
    }
    return bytes;
}

std::uint64_t correctSize(std::string_view name, std::uint64_t size, std::uint64_t vector) {
    const bool maybeScalar = vector != 0 && !hasPrefix(name, {"p", "cvt", "4f"});
    if (name == "movq" || hasPrefix(name, {"cvtsd2", "cvttsd2"}) || (maybeScalar && name.ends_with("sd"))) {
        return 8;
    }
    if (hasPrefix(name, {"cvtss2", "cvttss2"}) || (maybeScalar && name.ends_with("ss"))) {
        return 4;
    }
    if (vector == 0) {
        return name == "fnstsw" ? 2 : name.starts_with("punpckl") ? 4 : size;
    }
    if (name.starts_with("pmov") && (name.ends_with("qb") || name.ends_with("bq"))) {
        return vector / 8;
    }
    const bool hasSmallLanes = name.ends_with('b') || name.ends_with('w');
    return hasSmallLanes && hasPrefix(name, {"padd", "psub", "pmul", "pmin", "pmax", "pcmp"}) ? vector : size;
}

Instruction::Flags correctFlags(std::string_view name, Instruction::Flags flags) {
    using enum Instruction::Flags;
    return hasPrefix(name, {"rcl", "rcr", "cmc", "fcmov", "int", "syscall"}) ? Read
           : hasPrefix(name, {"sal", "sar", "shl", "shr"})                   ? Kept // the count can be 0
           : name == "rdseed"                     ? Kept // version 4 takes rdpid for it
           : hasPrefix(name, {"comis", "ucomis"}) ? Replaced
                                                  : flags;
}

} // namespace

void correctTableErrors(Instruction& instruction) {
    const std::string_view name =
        std::string_view(instruction.name).substr(instruction.name.starts_with('v') ? 1 : 0);
    instruction.flags = correctFlags(name, instruction.flags);
    if (instruction.arguments.empty()) {
        return;
    }
    correctDestination(name, instruction.arguments);
    for (Argument& argument : instruction.arguments) {
        if (argument.kind != Argument::Kind::Memory) {
            continue;
        }
        argument.size = correctSize(name, argument.size, vectorBytesOf(instruction));
        if (hasPrefix(name, {"lea", "nop", "prefetch", "clflush", "clwb", "cldemote", "bnd"})) {
            argument.reads = argument.writes = false;
        } else if (&argument != instruction.arguments.data()) {
            argument.reads = true;
            argument.writes = false;
        }
    }
}

} // namespace stopline::flow

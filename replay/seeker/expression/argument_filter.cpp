#include "replay/seeker/expression/argument_filter.h"

#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/expression/syntax.h"

#include <algorithm>
#include <sstream>

namespace stopline::expression {

namespace {

struct ArgumentMatch {
    std::int32_t wanted = 0;
    unsigned number = 0;
    unsigned offset = 0;

    [[nodiscard]] Term term() const {
        constexpr NumberType kInt{NumberType::Kind::Signed, 4};
        const Term word = Term::inRegister(number);
        return (offset == 0 ? word.bitsAs(kInt) : word.apply("+", Term::word(offset)).load(kInt))
            .apply("==", Term::word(wanted));
    }
    [[nodiscard]] bool holds(const ThreadView& thread) const {
        const std::uint64_t word = thread.registers.at(number);
        return offset == 0 ? static_cast<std::int32_t>(word) == wanted
                           : thread.read(word + offset, sizeof wanted) ==
                                 std::string_view(reinterpret_cast<const char*>(&wanted), sizeof wanted);
    }
};

} // namespace

Evaluator compileArgumentFilter(const std::string& text) {
    std::istringstream in(text);
    in.ignore();
    std::vector<std::vector<ArgumentMatch>> tests;
    Term all = Term::word(1);
    for (ArgumentMatch match; in >> match.wanted;) {
        std::vector<ArgumentMatch>& test = tests.emplace_back();
        Term any = Term::word(0);
        std::size_t count = 0;
        for (in >> count; test.size() < count; test.push_back(match)) {
            if (!(in >> match.number >> match.offset) || match.number >= processor::kGeneralCount) {
                throw Unsupported("the place of an argument is unknown");
            }
            any = any.apply("||", match.term());
        }
        all = all.apply("&&", any);
    }
    const auto run = [tests](const ThreadView& thread) {
        const auto holds = [&](const ArgumentMatch& match) { return match.holds(thread); };
        return Number::ofInteger(
            std::ranges::all_of(tests, [&](const auto& test) { return std::ranges::any_of(test, holds); })
                ? 1
                : 0);
    };
    return {run, all};
}

} // namespace stopline::expression

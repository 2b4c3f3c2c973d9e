#include "replay/seeker/mechanisms/expression/argument_filter.h"

#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/mechanisms/expression/syntax.h"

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
};

} // namespace

Term compileArgumentFilter(const std::string& text) {
    std::istringstream in(text);
    in.ignore();
    Term all = Term::word(1);
    for (ArgumentMatch match; in >> match.wanted;) {
        Term any = Term::word(0);
        std::size_t count = 0;
        for (in >> count; count > 0; --count) {
            if (!(in >> match.number >> match.offset) || match.number >= processor::kGeneralCount) {
                throw Unsupported("the place of an argument is unknown");
            }
            any = any.apply("||", match.term());
        }
        all = all.apply("&&", any);
    }
    return all.forMachineCode();
}

} // namespace stopline::expression

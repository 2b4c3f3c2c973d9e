#include "replay/analyses/explain/plans/sent_nan.h"

#include "replay/analyses/explain/comparison/number_comparison.h"
#include "replay/debugger/chains/payload.h"

#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The cell's address is an offset in the part.
std::optional<seek::Cell> firstNanOfPart(const seek::PayloadPart& part) {
    const std::vector<ValueField> fields = valueFieldsOf(part.signature);
    const bool isFloat = fields.size() == 1 && fields.front().type == trace::ValueType::Float;
    const bool isDouble = fields.size() == 1 && fields.front().type == trace::ValueType::Double;
    if (!part.sent || part.differs || !(isFloat || isDouble)) {
        return std::nullopt;
    }
    const std::size_t size = isFloat ? sizeof(float) : sizeof(double);
    for (std::size_t at = 0; at + size <= part.bytes.size(); at += size) {
        if (seek::Cell cell{.address = at, .bytes = part.bytes.substr(at, size)}; std::isnan(realIn(cell))) {
            return cell;
        }
    }
    return std::nullopt;
}

} // namespace

Task<PrintedValue> locateSentNan(Inquest& inquest, CallRef call) {
    Sender sender{call.rank, {.event = inquest.timeline().call(call).begin.value()}};
    const std::vector<seek::PayloadPart> parts =
        co_await inquest.ask(call.rank, questions::callData(sender.element));
    for (const seek::PayloadPart& part : parts) {
        if (const std::optional<seek::Cell> nan = firstNanOfPart(part)) {
            sender.element.offset = nan->address;
            const Scalar scalar{u"the sent number"_s, u"real"_s, {.bytes = nan->bytes}};
            co_return PrintedValue{
                choiceOfSent(sender, scalar),
                inquest.stepAt(call, explain::Step::Role::Effect, scalar.text() + u" sent"_s)};
        }
    }
    co_return failure(u"the NaN was not found among the floats or doubles of that call"_s);
}

} // namespace stopline::replay

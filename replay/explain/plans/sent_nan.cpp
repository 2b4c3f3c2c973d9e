#include "replay/explain/plans/sent_nan.h"

#include "replay/causes/chains/payload.h"

#include <cmath>
#include <cstring>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

template <typename Real>
std::optional<seek::Cell> firstNanOfType(const std::string& bytes) {
    for (std::size_t at = 0; at + sizeof(Real) <= bytes.size(); at += sizeof(Real)) {
        Real value = 0;
        std::memcpy(&value, bytes.data() + at, sizeof value);
        if (std::isnan(value)) {
            return seek::Cell{.address = at, .bytes = bytes.substr(at, sizeof value)};
        }
    }
    return std::nullopt;
}

/// The cell's address is an offset in the part.
std::optional<seek::Cell> firstNanOfPart(const seek::PayloadPart& part) {
    const std::vector<ValueField> fields = valueFieldsOf(part.signature);
    if (!part.sent || part.differs || fields.size() != 1) {
        return std::nullopt;
    }
    if (fields.front().type == trace::ValueType::Float) {
        return firstNanOfType<float>(part.bytes);
    }
    return fields.front().type == trace::ValueType::Double ? firstNanOfType<double>(part.bytes)
                                                           : std::nullopt;
}

} // namespace

Task<PrintedValue> locateSentNan(Inquest& inquest, CallRef call) {
    Sender sender{call.rank, {.event = inquest.timeline().call(call).begin.value()}};
    const seek::Query query = seek::CallDataRequest{sender.element};
    const seek::Answer answer = co_await inquest.ask(call.rank, query);
    for (const seek::PayloadPart& part : answer.parts) {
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

#include "replay/seeker/mechanisms/search/trust/operators.h"

namespace stopline::seek {

void doubtCodeOfOperator(Inquiry& inquiry, const ProgramImage& image, Address code) {
    const Function* function = inquiry.operators.empty() ? nullptr : image.functionAt(code);
    if (function != nullptr && inquiry.operators.contains(function->begin)) {
        inquiry.trust.raise({trust::Sign::Operator,
                             "has the reduction operator " + function->name() +
                                 ", which a replay does not run, so its visits and writes are missing",
                             0, code + 1});
    }
}

void doubtAnyOperator(Inquiry& inquiry, const ProgramImage& image) {
    for (const Address one : inquiry.operators) {
        doubtCodeOfOperator(inquiry, image, one);
    }
}

} // namespace stopline::seek

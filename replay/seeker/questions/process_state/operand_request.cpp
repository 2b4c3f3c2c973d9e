#include "gdbmi/base/processor/processor.h"
#include "replay/seeker/questions/process_state/operand_names.h"

#include <iterator>
#include <sstream>

namespace stopline::verify {

std::optional<OperandRequest> OperandRequest::parse(std::istream& text) {
    OperandRequest request;
    for (std::string line; std::getline(text, line);) {
        std::istringstream fields(line);
        std::string keyword;
        fields >> keyword;
        Cell cell;
        Variable variable;
        if (keyword == "process" && fields >> request.pid >> request.isThorough) {
            request.registers.assign(std::istream_iterator<std::uint64_t>(fields), {});
        } else if (keyword == "words") {
            request.words.insert(std::istream_iterator<std::string>(fields), {});
        } else if (keyword == "cell" && fields >> cell.address >> cell.isNeeded) {
            request.cells.push_back(cell);
        } else if (keyword == "variable" && fields >> variable.name >> variable.code >> variable.address >>
                                                variable.elementBytes >> variable.value) {
            for (Axis axis; fields >> axis.first >> axis.length >> axis.stride;) {
                if (axis.length < 0 || axis.stride == 0) {
                    return std::nullopt;
                }
                variable.axes.push_back(axis);
            }
            request.variables.push_back(std::move(variable));
        } else {
            return std::nullopt;
        }
    }
    return request.pid > 0 && request.registers.size() == processor::kFirstVector ? std::optional(request)
                                                                                  : std::nullopt;
}

} // namespace stopline::verify

#include "replay/seeker/questions/description/code_description.h"

#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/step_targets.h"
#include "replay/seeker/questions/description/json.h"

namespace stopline::description {

using namespace debuginfo;

std::string describeStepTargets(const OpenedCode& opened, std::size_t depth, int line) {
    if (!opened.function) {
        return kJsonNull;
    }
    DwarfLines lines(opened.dwarf());
    const StepTargets found = findStepTargets(lines, opened.address, depth, line);
    std::vector<Json> targets;
    targets.reserve(found.statements.size());
    for (const StepTarget& one : found.statements) {
        targets.push_back(jsonList(
            {jsonNumber(one.address + opened.bias), std::to_string(one.line), jsonFlag(one.inCaller)}));
    }
    return jsonObject({{"statements", jsonList(targets)}, {"inlines", jsonFlag(found.hasInlinedCalls)}});
}

} // namespace stopline::description

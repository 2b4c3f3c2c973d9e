#include "replay/seeker/questions/origins/math_call.h"

#include <algorithm>
#include <array>

namespace stopline::seek {

constexpr unsigned kVectorArguments = 3;

MathCode mathCodeAt(ProgramImage& image, Address pc) {
    if (const Module module = image.moduleAt(pc); module != Module::Other) {
        return module == Module::Math ? MathCode::Scalar : MathCode::None;
    }
    if (image.functionAt(pc) != nullptr) {
        return MathCode::None;
    }
    const std::string path = image.files().fileAt(pc);
    const std::string_view file = std::string_view(path).substr(path.rfind('/') + 1);
    const std::string symbol = image.hasLines() ? image.files().symbolAt(pc) : "";
    if (file.starts_with("libmvec") || file.starts_with("libsvml") || symbol.starts_with("__svml_")) {
        return MathCode::Vector;
    }
    return symbol.starts_with("__libm_") ? MathCode::Scalar : MathCode::None;
}

std::vector<flow::Part> vectorArguments(const flow::Machine& machine, const std::string& symbol) {
    std::vector<flow::Part> all;
    all.reserve(kVectorArguments);
    for (unsigned number = 0; number < kVectorArguments; ++number) {
        const flow::Location at = flow::vectorRegister(number);
        all.push_back({at, flow::kRegisterBytes, 0, 0, machine.read(at, flow::kRegisterBytes)});
    }
    // Intel's masked functions get the mask after the numbers. With 512 bits, the old results come first.
    const auto has = [&symbol](const char* part) { return symbol.find(part) != std::string::npos; };
    if (has("__svml_") && has("_mask")) {
        const bool isWidest = has("16_mask") || has("erf8_mask") || (has("8_mask") && !has("f8_mask"));
        if (isWidest) {
            all.erase(all.begin(), all.begin() + (has("sincos") ? 2 : 1));
        }
        all.resize(std::ranges::any_of(std::array{"pow", "atan2", "hypot", "fmod", "div", "rem"}, has) ? 2
                                                                                                       : 1);
    }
    return all;
}

std::vector<flow::Flow> mathFlows(std::span<const Step> steps, Address cfa, std::vector<flow::Part> vectors) {
    constexpr Address kOwnStack = 1 << 16;
    const flow::Location integer = flow::generalRegister(processor::kFirstArgument);
    const flow::Location candidates[] = {flow::vectorRegister(0), flow::vectorRegister(1),
                                         flow::vectorRegister(2), flow::vectorRegister(3), integer};
    std::map<flow::Location, flow::Part> arguments;
    std::set<flow::Location> overwritten;
    std::vector<flow::Part> results{{flow::vectorRegister(0), 8},
                                    {flow::vectorRegister(1), 8},
                                    {flow::generalRegister(processor::kResult), 8}};
    for (const Step& step : steps) {
        for (const flow::Flow& one : step.flows) {
            for (const flow::Part& source : one.from) {
                const bool isPointer = source.at == integer && source.size == 8;
                if (std::ranges::count(candidates, source.at) != 0 && !overwritten.contains(source.at) &&
                    !isPointer) {
                    flow::Part& argument = arguments.try_emplace(source.at, source.piece(0, 8)).first->second;
                    argument = argument.piece(0, std::min(argument.size, source.size));
                }
            }
            if (!flow::isRegister(one.to.at) && cfa - one.to.at - 1 >= kOwnStack) {
                results.push_back({one.to.at, one.to.size});
            }
        }
        for (const flow::Flow& one : step.flows) {
            overwritten.insert(one.to.at);
        }
    }
    std::vector<flow::Flow> flows;
    if (!vectors.empty()) {
        if (vectors.size() == kVectorArguments) { // otherwise the function's name has told them
            std::erase_if(vectors,
                          [&arguments](const flow::Part& one) { return !arguments.contains(one.at); });
        }
        for (const flow::Location at : {flow::vectorRegister(0), flow::vectorRegister(1)}) {
            flows.push_back({.to = {at, flow::kRegisterBytes},
                             .operation = flow::Operation::Other,
                             .from = vectors,
                             .real = true,
                             .byLanes = true});
        }
        return flows;
    }
    for (const flow::Part& result : results) {
        flow::Flow& one = flows.emplace_back(flow::Flow{result, flow::Operation::Other, {}, true});
        std::ranges::transform(arguments, std::back_inserter(one.from),
                               [](const auto& entry) { return entry.second; });
    }
    return flows;
}

bool computesForAuthor(ProgramImage& image, Address code) {
    const Function* function = image.functionAt(code);
    return function != nullptr ? function->isAuthors()
                               : image.files().symbolAt(code).starts_with("_gfortran_pow_i4");
}

} // namespace stopline::seek

#include "gdbmi/host/image_needs.h"

#include "gdbmi/image/elf_file.h"
#include "gdbmi/processor/restoration.h"
#include "gdbmi/protocol/sha256.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace stopline::agent {

namespace {

std::string namesNotIn(const std::vector<std::string>& names, const std::vector<std::string>& others) {
    std::string text;
    for (const std::string& name : names) {
        if (std::ranges::count(others, name) == 0) {
            text += (text.empty() ? "" : ", ") + name;
        }
    }
    return text;
}

std::optional<FaultText> findProcessorNeed(const CheckpointImage& image) {
    const processor::Features here = processor::features();
    const std::string instructions = namesNotIn(image.instructions, here.instructions);
    const std::string lacking =
        instructions.empty() ? namesNotIn(image.registers, here.registers) : instructions;
    const std::string further = namesNotIn(here.registers, image.registers);
    if (lacking.empty() && further.empty()) {
        return std::nullopt;
    }
    return FaultText{"image-processor",
                     !lacking.empty() ? "this processor lacks " + lacking + ", which its libraries may use"
                                      : "this processor has registers (" + further +
                                            ") for which its libraries have reserved no room",
                     "Open the recording on a host of the kind that ran the job."};
}

std::optional<FaultText> findFileNeed(const ImageFile& file, const std::string& libraries) {
    if (file.identity.empty()) {
        return FaultText{"image-file", file.path + " was replaced while the job ran",
                         "Record the job again."};
    }
    const std::string name = std::filesystem::path(file.path).filename();
    // The agent and the library share memory, whose layout belongs to one build.
    if (name.starts_with("libstopline-mpi-") && fileIdentity(libraries + '/' + name) != file.identity) {
        return FaultText{"image-build", "it was saved by another build of Stopline",
                         "Open the recording with the installation that has " + file.path + "."};
    }
    const std::string now = fileIdentity(file.path);
    if (now == file.identity) {
        return std::nullopt;
    }
    return FaultText{"image-file", file.path + (now.empty() ? " is missing" : " has changed since"),
                     "Put the job's version of that file (" + file.identity + ") at that path."};
}

} // namespace

std::string fileIdentity(const std::string& path) {
    if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) {
        return {};
    }
    if (const std::string build = image::ElfFile(path).buildId(); !build.empty()) {
        return "build id " + build;
    }
    std::ifstream file(path, std::ios::binary);
    Sha256 hash;
    for (std::string block(std::size_t{1} << 20, '\0');
         file.read(block.data(), std::ssize(block)).gcount() > 0;) {
        hash.add({block.data(), static_cast<std::size_t>(file.gcount())});
    }
    return file.eof() ? "SHA-256 " + hash.finish() : std::string();
}

std::optional<FaultText> findUnmetNeed(const CheckpointImage& image, const std::string& libraries) {
    std::optional<FaultText> need = findProcessorNeed(image);
    for (auto file = image.files.begin(); !need && file != image.files.end(); ++file) {
        need = findFileNeed(*file, libraries);
    }
    return need;
}

} // namespace stopline::agent

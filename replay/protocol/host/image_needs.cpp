#include "replay/protocol/host/image_needs.h"

#include "gdbmi/base/processor/restoration.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/protocol/sha256.h"
#include "tracelib/format/installed_copies.h"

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
    if (!processor::hasLayoutOf(image.instructions) && !image.instructions.empty() &&
        image.instructions.front() != machine::kProcessorName) {
        return FaultText{"image-processor",
                         "it ran on " + image.instructions.front() + ", and this host is " +
                             machine::kProcessorName,
                         "Open the recording on a host of the kind that ran the job."};
    }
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

std::optional<FaultText> findFileNeed(const CheckpointImage& image, const ImageFile& file,
                                      const ImagePlaces& places) {
    if (file.identity.empty()) {
        return FaultText{"image-file", file.path + " was replaced while the job ran",
                         "Record the job again."};
    }
    const std::string name = std::filesystem::path(file.path).filename();
    // Without a protocol, only the same build is known to have the same layout of shared memory.
    if (image.protocol == 0 && name.starts_with("libstopline-mpi-") &&
        fileIdentity(places.libraries + '/' + name) != file.identity) {
        return FaultText{"image-build", "it was saved by another build of Stopline",
                         "Open the recording with the installation that has " + file.path + "."};
    }
    if (!findImageFile(image, file, places).empty()) {
        return std::nullopt;
    }
    if (file.path == image.process.program && !places.program.empty()) {
        return FaultText{"image-file", places.program + " is not the program that the job ran",
                         "Name a copy of " + file.path + " (" + file.identity + ")."};
    }
    return FaultText{"image-file",
                     file.path + (fileIdentity(file.path).empty() ? " is missing" : " has changed since"),
                     "Put the job's version of that file (" + file.identity +
                         ") at that path, or beside the program of --executable."};
}

} // namespace

std::string fileIdentity(const std::string& path) {
    if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) {
        return {};
    }
    if (const std::string build = debuginfo::ElfFile(path).buildId(); !build.empty()) {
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

std::string findImageFile(const CheckpointImage& image, const ImageFile& file, const ImagePlaces& places) {
    namespace fs = std::filesystem;
    std::vector<std::string> paths{file.path};
    if (!places.program.empty() && file.path == image.process.program) {
        paths = {places.program};
    } else if (!places.program.empty()) {
        const std::string name = fs::path(file.path).filename();
        paths.push_back(fs::path(places.program).replace_filename(name));
        paths.push_back(fs::path(places.program).parent_path().concat(kInstalledCopiesFolder).concat(name));
    }
    const auto found = std::ranges::find(paths, file.identity, fileIdentity);
    return found != paths.end() && !file.identity.empty() ? *found : std::string();
}

std::optional<FaultText> findUnmetNeed(const CheckpointImage& image, const std::vector<CarriedFile>& carried,
                                       const ImagePlaces& places) {
    if (image.protocol > kLibraryProtocol) {
        return FaultText{"image-build", "it was saved by a later release of Stopline",
                         "Open the recording with that release, or a newer one."};
    }
    std::optional<FaultText> need = findProcessorNeed(image);
    for (auto file = image.files.begin(); !need && file != image.files.end(); ++file) {
        if (std::ranges::count(carried, file->path, &CarriedFile::path) == 0) {
            need = findFileNeed(image, *file, places);
        }
    }
    return need;
}

bool canShowFinalState(const CheckpointImage& image, const ImagePlaces& places) {
    const auto program = std::ranges::find(image.files, image.process.program, &ImageFile::path);
    return image.isFinalState() && image.protocol <= kLibraryProtocol &&
           processor::hasLayoutOf(image.instructions) && program != image.files.end() &&
           !findImageFile(image, *program, places).empty();
}

} // namespace stopline::agent

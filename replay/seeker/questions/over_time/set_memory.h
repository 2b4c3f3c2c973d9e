#pragma once

#include "gdbmi/base/process/file_descriptor.h"
#include "gdbmi/debuginfo/process_image.h"
#include "replay/protocol/history/stored_state.h"
#include "replay/seeker/questions/process_state/readable_memory.h"

#include <map>

namespace stopline::states {

/// Finds the job's versions of the files that its images map. It checks each file once.
class ImageFiles {
  public:
    /// `keptPrograms` is as in SetsRequest.
    explicit ImageFiles(std::string keptPrograms) : m_keptPrograms(std::move(keptPrograms)) {}

    /// The result is empty if this host lacks that version.
    [[nodiscard]] const std::string& pathOf(const agent::CheckpointImage& image,
                                            const agent::ImageFile& file);

  private:
    std::string m_keptPrograms;
    std::map<std::pair<std::string, std::string>, std::string> m_paths; ///< by the recorded path and identity
};

/// The memory of one rank in a set. It reads only the bytes that are asked for, so it cannot check the
/// image's signature. The files must outlive it.
class SetMemory final : public verify::ReadableMemory {
  public:
    /// Throws HistoryError.
    SetMemory(const history::HistoryFolder& folder, const history::SetFile& images, std::int32_t rank,
              ImageFiles& files);

    /// Throws HistoryError if the file of images is cut off.
    [[nodiscard]] std::string read(std::uint64_t address, std::uint64_t size) override;
    [[nodiscard]] std::optional<std::uint64_t> mappedEnd(std::uint64_t address) override;

    [[nodiscard]] const agent::CheckpointImage& image() const { return m_state.image; }
    /// Returns the programs and libraries that this host has.
    [[nodiscard]] std::vector<debuginfo::MappedModule> modules();
    /// Returns a mapped program or library that this host lacks and that is needed for the stack, or else
    /// nothing.
    [[nodiscard]] std::optional<std::string> missingModule();
    /// As StoppedRank::registers.
    [[nodiscard]] std::vector<std::uint64_t> registers();

  private:
    [[nodiscard]] const agent::ImageRegion* regionAt(std::uint64_t address) const;
    /// These three fill the start of `bytes`, and return how much that is.
    [[nodiscard]] std::size_t readPart(std::uint64_t address, std::span<char> bytes);
    [[nodiscard]] std::size_t readData(std::uint64_t offset, std::span<char> bytes) const;
    [[nodiscard]] std::size_t readMappedFile(const agent::ImageRegion& region, std::uint64_t address,
                                             std::span<char> bytes);

    history::StoredState m_state;
    std::string m_path;
    FileDescriptor m_data;
    ImageFiles& m_files;
    std::vector<std::uint64_t> m_runOffsets;   ///< Each run begins at this offset of the image's data.
    std::vector<std::uint64_t> m_pieceOffsets; ///< The same for each piece.
};

} // namespace stopline::states

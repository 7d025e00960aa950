package bench

import (
	"github.com/spf13/cobra"

	"mirnode/cmd/internal/bench"
	"mirnode/cmd/internal/bench/copies"
)

func newCopiesCommand() *cobra.Command {
	var options copies.Options
	cmd := &cobra.Command{
		Use:   "copies DIR",
		Short: "Crop, mirror and re-encode the *.jpg and *.mp4 in a folder, and count the copies that are found",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return bench.MeasureCopies(cmd.Context(), cmd.OutOrStdout(), args[0], options)
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&options.Tuning, "tuning", false, "measure the half of the files that is meant for tuning")
	flags.Uint64Var(&options.Seed, "seed", 1, "the seed for the positions and sizes of crops, bars and excerpts")
	flags.IntVar(&options.Documents, "documents", 160, "how many letters, slides and other documents to measure")
	flags.StringVar(&options.Browser, "browser", "", "also read the videos in this Chromium program, such as chromium")
	flags.StringVar(&options.Keep, "keep", "", "keep the copies in this folder")
	flags.StringVar(&options.Unrelated, "unrelated", "", "count wrong matches among the photographs in this folder")
	flags.StringVar(&options.Layouts, "layouts", "", "count wrong matches among the real documents in this folder")
	flags.StringVar(&options.Cache, "cache", "", "keep the codes of those two folders in this file for the next run")
	flags.StringVar(&options.Pairs, "pairs", "", "look up the real copies that this file lists as SIGNED COPY KIND instead")
	flags.BoolVar(&options.Distinct, "distinct", false, "look up each picture as it is instead, and count wrong matches")
	flags.BoolVar(&options.Speed, "speed", false, "measure how long the work on each picture and video takes instead")
	flags.BoolVar(&options.Speech, "speech", false, "forward and edit the speech in the *.flac and *.wav files instead")
	flags.StringVar(&options.Against, "against", "",
		"compare the speed of the commands, and with --browser of the page, with this build of mir instead")
	cmd.MarkFlagsMutuallyExclusive("pairs", "distinct", "speed", "speech", "against")
	return cmd
}
